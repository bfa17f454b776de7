import { registerAs } from '@nestjs/config';
import { declared } from './declared-variables.js';
import { SettingInvalid } from './start-refused.js';
import { Variables, type Environment } from './variables.js';

/** Where notifications go. */
export interface NotificationSettings {
  /** A topic of the catalog. It gets notifications once it exists. */
  readonly topic: string;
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

/** The namespace `notifications`: `MILLRACE_NOTIFICATIONS_TOPIC`. */
export const notificationsConfig = registerAs(
  'notifications',
  (
    env: Environment = process.env,
    overrides: Partial<NotificationSettings> = {},
  ): NotificationSettings => {
    return { topic: loadNotificationsTopic(new Variables(env)), ...overrides };
  },
);
