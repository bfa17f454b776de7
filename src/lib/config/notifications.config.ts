import { declared } from './declared-variables.js';
import { defineNamespace } from './define-namespace.js';
import { SettingInvalid } from './start-refused.js';
import { isDevMode, type Variables } from './variables.js';

/** Where notifications go, and when a consumer group raises one. */
export interface NotificationSettings {
  /** A topic of the catalog. The first notification creates it. */
  readonly topic: string;
  /** How long events may wait for a consumer group's commit. */
  readonly groupStuckSeconds: number;
}

function loadNotificationsTopic(variables: Variables): string {
  const name = 'MILLRACE_NOTIFICATIONS_TOPIC';
  const topic = variables.text(name, declared[name].default);
  if (/^(?!millrace\.|__|\.{1,2}$)[\w.-]{1,249}$/.test(topic)) return topic;
  throw new SettingInvalid(
    name,
    `must be a topic name that starts with neither "millrace." nor "__", not "${topic}"`,
  );
}

/** A developer who has just sent a bad record will not wait five minutes for the console. */
const DEV_STUCK_SECONDS = 30;

/** The namespace `notifications`: `MILLRACE_NOTIFICATIONS_TOPIC` and `MILLRACE_GROUP_STUCK_SECONDS`. */
export const notificationsConfig = defineNamespace<NotificationSettings>(
  'notifications',
  (variables, env) => ({
    topic: loadNotificationsTopic(variables),
    groupStuckSeconds:
      variables.integer('MILLRACE_GROUP_STUCK_SECONDS', 1) ??
      (isDevMode(env) ? DEV_STUCK_SECONDS : declared.MILLRACE_GROUP_STUCK_SECONDS.default),
  }),
);
