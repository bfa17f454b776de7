/** The server names settings as the API does. This finds the labels of their controls. Pure. */
import { GROUPS, settingsOf, type Draft } from '../subscriptions/form/model/draft';
import { ALL_TENANTS } from '../subscriptions/form/model/common-settings';
import { CHECKINGS, TOPIC_LABELS } from '../topics/topic-words';

/** A setting in a message. */
export interface Mention {
  /** Its label. A choice follows after a colon. */
  label: string;
  /** Whose form has the control; undefined: a dialog's. */
  owner?: 'topic' | 'subscription';
}

/** What a message is about: a topic, a kind of subscription, or `any` of those kinds. */
export type About = Draft['kind'] | 'any' | 'topic';

const OF_TOPICS = new Map(
  Object.entries({
    ...TOPIC_LABELS,
    checkSchemas: `Schemas: ${CHECKINGS.check}`,
    enforceSchemas: `Schemas: ${CHECKINGS.enforce}`,
    requireSchemas: `Schemas: ${CHECKINGS.require}`,
  }),
);

const OF_DIALOGS = new Map(
  Object.entries({
    allTenants: ALL_TENANTS.label,
    eventsPerSecond: 'Events per second',
    expiresAt: 'Expires',
    previousExpiresInSeconds: 'The old secret expires',
    publicUrl: 'Public URL',
    publishTopics: 'Only publish to',
    replicationFactor: 'Replicas',
    verifyToken: 'Verify token',
  }),
);

/** A name in camel case, or a path, with its quotes and a value of true. */
const NAME =
  /([`"]?\b(?:[a-z]\w*\.)*(?:[a-z]+[A-Z]\w*(?:\.[a-z]\w*)*|debounce\.seconds)\b[`"]?(?:: true)?)/;

/** The control of a setting's name or path; undefined if the console has none, or several. */
export function mentionOf(name: string, about?: About): Mention | undefined {
  const kinds = (Object.keys(GROUPS) as Draft['kind'][]).filter(
    (kind) => about === kind || about === 'any',
  );
  const [label, ...others] = kinds.flatMap(
    (kind) => settingsOf(kind).find(({ path }) => `.${path}`.endsWith(`.${name}`))?.label ?? [],
  );
  if (label && others.every((other) => other === label)) return { label, owner: 'subscription' };
  // A source has a setting of this name too.
  if (name === 'typeFrom' && !about) return undefined;
  if (OF_TOPICS.has(name)) return { label: OF_TOPICS.get(name)!, owner: 'topic' };
  const own = OF_DIALOGS.get(name.replace(/^limits\./, ''));
  return own ? { label: own } : undefined;
}

/** Cuts a message into texts and the settings between them. */
export const partsOf = (message: string, about?: About): (string | Mention)[] =>
  message
    .replace(/(?:confirm with|use) force\b/, 'confirm here')
    .split(NAME)
    .map((part, at) => (at % 2 && mentionOf(part.replaceAll(/[`"]|: true/g, ''), about)) || part);

/** A message with labels, for a place that can have no links. */
export const withLabels = (message: string, about?: About): string =>
  partsOf(message, about)
    .map((part) => (typeof part === 'string' ? part : `“${part.label}”`))
    .join('');
