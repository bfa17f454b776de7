import { fromLocalInput } from '../../../../lib/format';
import { readJson } from '../../../../lib/json';

/** The content of the form's controls, by the path of each setting. Empty: the default. */
export type Texts = Readonly<Record<string, string | undefined>>;

/** A control of the form. Millrace knows its limits and its default. */
export interface Setting {
  /** Its path in a request, such as `webhook.retry.jitter`. */
  readonly path: string;
  readonly label: string;
  readonly hint?: string;
  /** Default: `text`. */
  readonly type?: keyof typeof READERS;
  /** How a `limit` spells null. Default: `unlimited`. */
  readonly nullWord?: string;
  /** The default of a `limit`, which no request can ask for, because null means something else. */
  readonly whenEmpty?: number;
  /** Labels by value. */
  readonly choices?: Readonly<Record<string, string>>;
  readonly required?: boolean;
  /** Whether only a new subscription can set it. */
  readonly fixed?: boolean;
  /** Whether it applies, given the other settings. */
  readonly when?: (texts: Texts) => boolean;
}

/** Settings that appear together. A group with a title is folded. */
export interface Group {
  readonly title?: string;
  readonly settings: readonly Setting[];
}

/** A switch, and the settings below its path, which apply while it is on. */
export const switched = (toggle: Setting, settings: readonly Setting[]): Setting[] => [
  { ...toggle, type: 'switch' },
  ...settings.map((setting): Setting => ({
    ...setting,
    path: `${toggle.path}.${setting.path}`,
    when: (texts) => Boolean(texts[toggle.path]),
  })),
];

const words = (text: string) => text.split(/[\s,]+/).filter(Boolean);
/** JSON would turn NaN into null, which resets a setting. Millrace rejects the text instead. */
const number = (text: string) => (Number.isFinite(Number(text)) ? Number(text) : text);

const UNLIMITED = 'unlimited';
/** What a subscription shows in place of a secret. */
const HIDDEN = '[hidden]';

const READERS = {
  text: String,
  url: String,
  secret: String,
  /** Text of several lines. */
  pem: String,
  number,
  /** A number whose null means no limit, instead of the default. */
  limit: number,
  words,
  topics: (text: string) => (text === 'portal' ? text : words(text)),
  numbers: (text: string) => (text === 'none' ? [] : words(text).map(number)),
  boolean: (text: string) => text === 'true',
  /** A checkbox. */
  flag: () => true,
  /** An object that is present or null. */
  switch: () => ({}),
  time: (text: string) => fromLocalInput(text) ?? text,
  json: (text: string) => readJson(text).value ?? text,
};

/** The value that a control's text stands for; null: the default. */
export function valueOf(setting: Setting, text = ''): unknown {
  const { type = 'text', nullWord = UNLIMITED, whenEmpty = null } = setting;
  if (type === 'limit' && text.trim().toLowerCase() === nullWord) return null;
  if (text.trim() !== '') return READERS[type](text.trim());
  return whenEmpty;
}

function valueAt(path: string, subscription: object | undefined): unknown {
  let value: unknown = subscription;
  for (const name of path.split('.')) value = (value as Record<string, unknown> | null)?.[name];
  return value;
}

/** Whether a subscription has a secret for a setting. Its control is empty, which keeps it. */
export const isHidden = ({ path, type }: Setting, subscription: object | undefined): boolean =>
  (type === 'secret' || type === 'pem') && valueAt(path, subscription) === HIDDEN;

/** The text of a control for a subscription's value. */
export function textOf(setting: Setting, subscription: object | undefined): string {
  const { path, type } = setting;
  const value = valueAt(path, subscription);
  if (isHidden(setting, subscription) || (type === 'flag' && !value)) return '';
  if (value === null && type === 'limit') return setting.nullWord ?? UNLIMITED;
  if (value === undefined || value === null) return '';
  if (type === 'switch') return 'on';
  if (type === 'json') return JSON.stringify(value, null, 2);
  if (Array.isArray(value)) return value.join(', ') || (type === 'numbers' ? 'none' : '');
  return String(value);
}
