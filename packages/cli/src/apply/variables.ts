import { isMapping, type Fault, type Path } from './definitions.js';

/** `$${` stands for `${`. Any other `${` must begin a variable. */
const REFERENCE = /\$\$\{|\$\{(?:([A-Za-z_]\w*)\})?/g;
const SECRET_FIELD =
  /^(webhook\.(secret|oauth2\.clientSecret|clientCertificate\.key)|batch\.files\.s3\.(secretAccessKey|sessionToken)|secrets\.\d+)$/;
/** A topic's JSON Schemas stay as they are written. */
const FILLED_SECTIONS = new Set(['subscriptions', 'schedules', 'sources', 'tenants']);
/** A shorter value is no secret, and hiding it would garble every message. */
const MIN_HIDDEN_LENGTH = 4;

/** Fills in the environment variables of a file, and keeps their values out of the output. */
export class Variables {
  readonly faults: Fault[] = [];
  private readonly namesByValue = new Map<string, string>();

  constructor(private readonly env: NodeJS.ProcessEnv) {}

  /** Replaces each `${NAME}` in parsed values, so a variable cannot change the file's structure. */
  fillFile(file: unknown): unknown {
    if (!isMapping(file)) return file;
    return Object.fromEntries(
      Object.entries(file).map(([name, section]) => [
        name,
        FILLED_SECTIONS.has(name) ? this.fill(section, [name]) : section,
      ]),
    );
  }

  private fill(value: unknown, path: Path): unknown {
    if (typeof value === 'string') return this.fillText(value, path);
    if (Array.isArray(value)) return value.map((item, at) => this.fill(item, [...path, `${at}`]));
    if (!isMapping(value)) return value;
    return Object.fromEntries(
      Object.entries(value).map(([key, each]) => [key, this.fill(each, [...path, key])]),
    );
  }

  /** Puts `${NAME}` back in place of each value that was filled in. */
  readonly hide = (text: string): string =>
    [...this.namesByValue]
      .sort(([a], [b]) => b.length - a.length)
      .reduce((rest, [value, name]) => rest.split(value).join(`\${${name}}`), text);

  private fillText(text: string, path: Path): string {
    const fault = (problem: string) =>
      this.faults.push({ path, message: `${path.join('.')} ${problem}` });
    if (SECRET_FIELD.test(path.slice(2).join('.')) && !/^\$\{\w+\}$/.test(text))
      fault('is a secret. Put it into an environment variable, and write ${NAME} here.');
    return text.replaceAll(REFERENCE, (found, name?: string) => {
      if (found === '$${') return '${';
      const value = name === undefined ? undefined : this.env[name];
      if (name === undefined) fault('has a ${ without a variable. Write ${NAME}, or $${ for ${.');
      else if (!value) fault(`needs the environment variable ${name}, which is empty or not set.`);
      else if (value.length >= MIN_HIDDEN_LENGTH)
        this.namesByValue.set(value, name).set(JSON.stringify(value).slice(1, -1), name);
      return value || found;
    });
  }
}
