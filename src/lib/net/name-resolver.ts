import { lookup, Resolver } from 'node:dns/promises';
import { readFileSync, statSync } from 'node:fs';
import { isIP } from 'node:net';
import pLimit from 'p-limit';

import { unlessAborted } from '#lib/async/wait.js';
import { systemClock, type Clock } from '#lib/time/clock.js';
import { ExpiringSet } from './expiring-set.js';

/** The rules for completing short names: `search` and `ndots` of resolv.conf(5). */
interface SearchList {
  readonly suffixes: readonly string[];
  /** A name with at least this many dots is first looked up unchanged. */
  readonly dots: number;
}

const MAX_DOTS = 15;

/** Parses resolv.conf(5). The last `search` or `domain` counts. */
export function parseSearchList(text: string): SearchList {
  let suffixes: readonly string[] = [];
  let dots = 1;
  for (const line of text.split('\n')) {
    const [keyword, ...words] = line.trim().split(/\s+/);
    if (keyword === 'search' || keyword === 'domain') suffixes = words;
    if (keyword !== 'options') continue;
    for (const word of words) {
      const asked = /^ndots:(\d+)$/.exec(word)?.[1];
      if (asked !== undefined) dots = Math.min(Number(asked), MAX_DOTS);
    }
  }
  // `search .` completes nothing.
  return { suffixes: suffixes.filter((suffix) => suffix !== '.'), dots };
}

/** The full names to look up for a name, in this order. */
export function candidatesOf(name: string, { suffixes, dots }: SearchList): readonly string[] {
  if (name.endsWith('.')) return [name];
  const completed = suffixes.map((suffix) => `${name}.${suffix}`);
  return name.split('.').length > dots ? [name, ...completed] : [...completed, name];
}

/** The parsed content of a small file. Detects changes. An unreadable file counts as empty. */
class ParsedFile<T> {
  private version = '';
  private parsed: T;

  constructor(
    private readonly path: string,
    private readonly parse: (text: string) => T,
  ) {
    this.parsed = parse('');
  }

  get content(): T {
    const version = this.currentVersion();
    if (version !== this.version) {
      this.parsed = this.parse(this.read());
      this.version = version;
    }
    return this.parsed;
  }

  private currentVersion(): string {
    const file = statSync(this.path, { throwIfNoEntry: false });
    return file === undefined ? '' : `${file.ino}/${file.size}/${file.mtimeMs}`;
  }

  private read(): string {
    try {
      return readFileSync(this.path, 'utf8');
    } catch {
      return '';
    }
  }
}

/** Addresses by lower-case name. */
type Hosts = ReadonlyMap<string, readonly string[]>;

/** Parses hosts(5). A name may have addresses on several lines. */
export function parseHosts(text: string): Hosts {
  const hosts = new Map<string, string[]>();
  for (const line of text.split('\n')) {
    const [address = '', ...names] = line.replace(/#.*/, '').trim().split(/\s+/);
    if (isIP(address) === 0) continue;
    for (const name of names) {
      const key = name.toLowerCase();
      const addresses = hosts.get(key) ?? [];
      if (!addresses.includes(address)) hosts.set(key, [...addresses, address]);
    }
  }
  return hosts;
}

/** Finds all addresses of a name. */
export type LookUp = (name: string) => Promise<readonly { readonly address: string }[]>;

/** A lookup timed out, now or recently. Has the same code as a timeout of getaddrinfo. */
export class NameLookupTimedOut extends Error {
  readonly code = 'EAI_AGAIN';

  constructor(name: string) {
    super(`The lookup of ${name} timed out.`);
    this.name = 'NameLookupTimedOut';
  }
}

/** Options of a NameResolver. The defaults are the system's. */
export interface NameResolverOptions {
  /** Timeout of a lookup. */
  readonly withinMs?: number;
  /** How long a name fails immediately after a timeout. */
  readonly silentForMs?: number;
  readonly hostsFile?: string;
  readonly resolvConf?: string;
  /** Nameservers instead of the system's, as `address:port`. */
  readonly servers?: readonly string[];
  readonly system?: LookUp;
  readonly clock?: Clock;
}

/** Timeout of one query to a nameserver. */
const TRY_MS = 1_000;
const TRIES = 3;

/** The addresses of localhost, independent of DNS (RFC 6761, section 6.3). */
const LOOPBACK = ['127.0.0.1', '::1'];

const getaddrinfo: LookUp = (name) => lookup(name, { all: true });

const isSilence = (answer: PromiseSettledResult<unknown>): boolean =>
  answer.status === 'rejected' &&
  /^(?:ETIMEOUT|ECANCELLED)$/.test((answer.reason as NodeJS.ErrnoException).code ?? '');

/**
 * Resolves names that users choose. A nameserver that does not respond never delays other names.
 * The resolver tries the hosts file, then DNS, which needs no thread and has a timeout. Names that
 * are not in DNS, such as mDNS names, go to getaddrinfo, one at a time: it cannot be cancelled, and
 * libuv runs only two calls at once, of which the connections to Kafka and Postgres need one.
 */
export class NameResolver {
  private readonly hosts: ParsedFile<Hosts>;
  private readonly searchList: ParsedFile<SearchList>;
  private readonly silent: ExpiringSet;
  private readonly serially = pLimit(1);

  constructor(private readonly options: NameResolverOptions = {}) {
    const { hostsFile = '/etc/hosts', resolvConf = '/etc/resolv.conf' } = options;
    this.hosts = new ParsedFile(hostsFile, parseHosts);
    this.searchList = new ParsedFile(resolvConf, parseSearchList);
    this.silent = new ExpiringSet(options.silentForMs ?? 5_000, options.clock ?? systemClock);
  }

  /**
   * Returns all addresses of a name. A literal address returns itself.
   * @throws NameLookupTimedOut
   * @throws getaddrinfo's error with a `code` such as `ENOTFOUND`
   */
  readonly lookUp: LookUp = async (host) => {
    if (isIP(host) !== 0) return [{ address: host }];
    const name = host.toLowerCase();
    const listed = this.listed(name.replace(/\.$/, ''));
    if (listed !== undefined) return asLookedUp(listed);
    if (this.silent.has(name)) throw new NameLookupTimedOut(host);
    return this.ask(name);
  };

  private listed(name: string): readonly string[] | undefined {
    return this.hosts.content.get(name) ?? (name === 'localhost' ? LOOPBACK : undefined);
  }

  /** Uses a separate resolver per name, because `cancel` ends all queries of a resolver. */
  private async ask(name: string): ReturnType<LookUp> {
    const resolver = new Resolver({ timeout: TRY_MS, tries: TRIES });
    if (this.options.servers !== undefined) resolver.setServers(this.options.servers);
    const bound = new AbortController();
    const timer = setTimeout(() => {
      bound.abort(new NameLookupTimedOut(name));
      resolver.cancel();
    }, this.options.withinMs ?? 3_000);
    try {
      const found = await this.askDns(resolver, name);
      return found === undefined ? await this.askSystem(name, bound.signal) : asLookedUp(found);
    } catch (error) {
      if (error instanceof NameLookupTimedOut) this.silent.add(name);
      throw error;
    } finally {
      clearTimeout(timer);
    }
  }

  /** Undefined if DNS has no address or is not available. @throws NameLookupTimedOut */
  private async askDns(resolver: Resolver, name: string): Promise<readonly string[] | undefined> {
    for (const candidate of candidatesOf(name, this.searchList.content)) {
      const answers = await Promise.allSettled([
        resolver.resolve4(candidate),
        resolver.resolve6(candidate),
      ]);
      const found = answers.flatMap((one) => (one.status === 'fulfilled' ? one.value : []));
      if (found.length > 0) return found;
      if (answers.some(isSilence)) throw new NameLookupTimedOut(name);
    }
    return undefined;
  }

  private async askSystem(name: string, bound: AbortSignal): ReturnType<LookUp> {
    bound.throwIfAborted();
    const answer = this.serially(() => {
      bound.throwIfAborted();
      return (this.options.system ?? getaddrinfo)(name);
    });
    return unlessAborted(answer, bound);
  }
}

const asLookedUp = (addresses: readonly string[]) => addresses.map((address) => ({ address }));

/** The process's shared resolver. */
export const systemNames = new NameResolver();
