/** Finds settings that a source could not obey. No message repeats a secret. */
import { isPlainText } from '#model/events/attribute-values.js';
import { providerOf, type SourceSettings } from './providers.js';
import { attributeNameOf } from './receiver.js';
import {
  pathOptions,
  type HmacSettings,
  type PathOption,
  type ProviderOptions,
} from './source-settings.js';
import { piecesOf, placeOf } from './templates.js';

/** Each secret costs a forged request's hash once more. */
const MAX_SECRETS = 5;
const MAX_KEPT_HEADERS = 20;
/** Far below the time for which repeats are dropped. */
const MAX_TOLERANCE_SECONDS = 24 * 3_600;
const MIN_SECRET_LENGTH = 8;
const MAX_TEXT_LENGTH = 512;

const HEADER_NAME = /^[A-Za-z\d][\w-]{0,63}$/;
const BODY_PATH = /^[^\s\p{C}.{}]{1,64}(?:\.[^\s\p{C}.{}]{1,64}){0,15}$/u;
const PREFIX = /^[\x21-\x7e][\x20-\x7e]{0,31}$/;
const URL_WITHOUT_QUERY = /^https?:\/\/[^/?#@]+\/[^?#]*$/;
const CREDENTIALS =
  /auth(?!or\b)|cookie|token|secret|signature|\bsig\b|hmac|pass(?:w|ph|code|\b)|pwd|credential|session|jwt|assertion|(?:api|app|access|private)key|(?:\b|_)keys?(?![a-z])/i;
/** Such a key or token names a thing, and grants nothing. */
const IDENTIFIERS =
  /idempoten(?:cy|ce)[-_]token$|(?:idempoten(?:cy|ce)|dedup[a-z]*|event|message|topic|partition|ordering|routing|correlation|object|entity|issue)[-_]key$/;

/** The error message for each required option that is missing. */
const NEEDED: Partial<Record<keyof ProviderOptions, string>> = {
  hmac: 'needs "hmac", with at least the header of the signature',
  publicUrl: 'signs the URL that it calls: set publicUrl to it',
  verifyToken: 'needs verifyToken: choose a word, and enter it at the provider too',
};

type Fault = string | undefined;

const firstOf = (faults: readonly Fault[]): Fault => faults.find((fault) => fault !== undefined);

const signs = (settings: SourceSettings, name: string): boolean =>
  providerOf(settings).schemes?.[0]?.signedText?.includes(`{${name}}`) ?? false;

function secretsFault(settings: SourceSettings): Fault {
  const { secret: wanted, secretForm } = providerOf(settings);
  if (settings.secrets.length > MAX_SECRETS) return `A source has at most ${MAX_SECRETS} secrets.`;
  return firstOf(
    settings.secrets.map((secret, index) => {
      if (secret.length < MIN_SECRET_LENGTH || secret.length > MAX_TEXT_LENGTH)
        return `secrets[${index}] must have ${MIN_SECRET_LENGTH} to ${MAX_TEXT_LENGTH} characters.`;
      if (secret !== secret.trim() || !isPlainText(secret))
        return `secrets[${index}] has a line break, a control character, or a space at one end.`;
      return secretForm?.test(secret) === false
        ? `secrets[${index}] must be ${wanted}.`
        : undefined;
    }),
  );
}

/** An option that is set and would have no effect, or one that is needed and missing. */
function optionsFault(settings: SourceSettings): Fault {
  const { provider } = settings;
  const { schemes, options } = providerOf(settings);
  const taken: NonNullable<typeof options> = {
    publicUrl: signs(settings, 'url') ? 'required' : 'optional',
    toleranceSeconds: schemes?.[0]?.timeFrom === undefined ? undefined : 'optional',
    ...options,
  };
  const missing = (Object.keys(taken) as (keyof ProviderOptions)[]).find(
    (name) => taken[name] === 'required' && settings[name] === undefined,
  );
  if (missing) return `The provider ${provider} ${NEEDED[missing] ?? `needs ${missing}`}.`;
  const idle = (['hmac', 'tokenHeader', 'idFrom', 'toleranceSeconds', 'verifyToken'] as const).find(
    (name) => settings[name] !== undefined && taken[name] === undefined,
  );
  return idle && `${idle} has no effect with the provider ${provider} as it is set; leave it out.`;
}

function urlFault(url: string | undefined): Fault {
  if (url === undefined) return undefined;
  const isPlain = url.length <= MAX_TEXT_LENGTH && /^[\x21-\x7e]+$/.test(url);
  if (isPlain && URL_WITHOUT_QUERY.test(url) && URL.canParse(url)) return undefined;
  return 'publicUrl must be a whole http or https URL, without user, query and fragment.';
}

function verifyTokenFault({ verifyToken, secrets }: SourceSettings): Fault {
  if (verifyToken === undefined) return undefined;
  if (!/^[\x21-\x7e]{1,256}$/.test(verifyToken))
    return 'verifyToken must have 1 to 256 visible ASCII characters.';
  return secrets.includes(verifyToken)
    ? 'verifyToken must differ from the secrets, because URLs and responses show it.'
    : undefined;
}

const toleranceFault = (seconds: number | undefined): Fault =>
  seconds === undefined || (seconds >= 1 && seconds <= MAX_TOLERANCE_SECONDS)
    ? undefined
    : `toleranceSeconds must be between 1 and ${MAX_TOLERANCE_SECONDS}.`;

const headerFault = (option: string, header: string | undefined): Fault =>
  header === undefined || HEADER_NAME.test(header)
    ? undefined
    : `${option} must name a header, with letters, digits, "-" and "_".`;

/** For a header whose value goes into events. */
function keptHeaderFault(option: string, header: string, settings: SourceSettings): Fault {
  const own = [settings.tokenHeader, providerOf(settings).schemes?.[0]?.header].map((name) =>
    name?.toLowerCase(),
  );
  const name = header.toLowerCase();
  const isSecret = CREDENTIALS.test(name.replace(IDENTIFIERS, ''));
  const fault = headerFault(option, header);
  if (fault !== undefined || !(isSecret || own.includes(name))) return fault;
  return `${option} names ${header}, which may hold a credential or a signature.`;
}

function keepHeadersFault(settings: SourceSettings): Fault {
  const { keepHeaders = [] } = settings;
  if (keepHeaders.length > MAX_KEPT_HEADERS)
    return `keepHeaders takes at most ${MAX_KEPT_HEADERS} headers.`;
  if (new Set(keepHeaders.map(attributeNameOf)).size < keepHeaders.length)
    return 'Two of keepHeaders would become the same attribute.';
  return firstOf(keepHeaders.map((header) => keptHeaderFault('keepHeaders', header, settings)));
}

function placeFault(option: PathOption, settings: SourceSettings): Fault {
  const place = settings[option];
  if (place === undefined) return undefined;
  const { kind, name } = placeOf(place);
  if (kind === 'header') return keptHeaderFault(option, name, settings);
  if (kind === 'body' && BODY_PATH.test(name)) return undefined;
  return `${option} must be header:NAME or body:PATH, such as body:data.id or body:items.0.id.`;
}

function signedTextFault({ signedText = '{body}' }: HmacSettings): Fault {
  const pieces = piecesOf(signedText);
  const names = pieces.filter((_, index) => index % 2 === 1);
  const isValid =
    signedText.length <= MAX_TEXT_LENGTH &&
    isPlainText(signedText.replace(/[\t\r\n]/g, '')) &&
    names.includes('body') &&
    new Set(names).size === names.length &&
    names.every((name) => ['body', 'time', 'id', 'url'].includes(name));
  if (isValid) return undefined;
  return 'hmac.signedText must be text with {body}, and may contain {time}, {id} and {url}, each once.';
}

function timeFault({ timeFrom }: HmacSettings, isSigned: boolean): Fault {
  if (timeFrom === undefined) return isSigned ? '{time} needs hmac.timeFrom.' : undefined;
  const { kind, name } = placeOf(timeFrom);
  const form = new Map([
    ['header', HEADER_NAME],
    ['body', BODY_PATH],
    ['signature', PREFIX],
  ]).get(kind);
  if (!form?.test(name)) return 'hmac.timeFrom must be header:NAME, body:PATH or signature:PREFIX.';
  if (kind === 'body')
    return isSigned ? 'A time in the body is signed with the body: leave {time} out.' : undefined;
  return isSigned
    ? undefined
    : 'A time that is not signed proves nothing: add {time} to hmac.signedText.';
}

function hmacFault(settings: SourceSettings): Fault {
  const { hmac, idFrom } = settings;
  if (hmac === undefined) return undefined;
  if (hmac.prefix && !PREFIX.test(hmac.prefix))
    return 'hmac.prefix must have at most 32 ASCII characters, and must not start with a space.';
  if (signs(settings, 'id') && !idFrom?.startsWith('header:'))
    return '{id} needs idFrom with a header, such as header:X-Delivery.';
  return (
    headerFault('hmac.header', hmac.header) ??
    signedTextFault(hmac) ??
    timeFault(hmac, signs(settings, 'time'))
  );
}

/** What is wrong with a source's settings, in one sentence; undefined if nothing is. */
export const settingsFault = (settings: SourceSettings): Fault =>
  optionsFault(settings) ??
  secretsFault(settings) ??
  urlFault(settings.publicUrl) ??
  toleranceFault(settings.toleranceSeconds) ??
  headerFault('tokenHeader', settings.tokenHeader) ??
  hmacFault(settings) ??
  keepHeadersFault(settings) ??
  verifyTokenFault(settings) ??
  firstOf(pathOptions.map((option) => placeFault(option, settings)));
