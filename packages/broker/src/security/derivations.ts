import { pbkdf2 } from 'node:crypto';
import { promisify } from 'node:util';

import { originOf, type Peer } from './peer.js';
import { TooManyLogins } from './security.errors.js';

/** Waiting items by their origin. The origins take turns, however many items each has. */
class FairQueue<T> {
  private readonly waiting = new Map<string, T[]>();
  private count = 0;

  /** @param max how many items can wait */
  constructor(private readonly max: number) {}

  /**
   * Adds an item.
   * @returns beyond the limit, the latest item of the origin with the most, which may be this one
   */
  add(origin: string, item: T): T | undefined {
    this.waiting.getOrInsert(origin, []).push(item);
    this.count += 1;
    return this.count > this.max ? this.dropOfMost() : undefined;
  }

  /** The first item of the next origin; undefined if nothing waits. */
  take(): T | undefined {
    const [first] = this.waiting;
    if (!first) return undefined;
    const [origin, items] = first;
    const item = items.shift();
    this.count -= 1;
    this.waiting.delete(origin);
    // Behind all other origins.
    if (items.length > 0) this.waiting.set(origin, items);
    return item;
  }

  private dropOfMost(): T | undefined {
    const [origin, items] = [...this.waiting].reduce((a, b) => (b[1].length < a[1].length ? a : b));
    this.count -= 1;
    if (items.length === 1) this.waiting.delete(origin);
    return items.pop();
  }
}

/** Password checks that can wait, for all clients together. */
const MAX_GUESSES = 100;

/** The input of PBKDF2 (RFC 8018). */
export interface KeySource {
  readonly password: string;
  readonly salt: Buffer;
  readonly iterations: number;
  readonly keyBytes: number;
  /** The name in OpenSSL. */
  readonly hash: string;
}

const pbkdf2Async = promisify(pbkdf2);

interface Job {
  readonly derive: () => Promise<Buffer>;
  readonly resolve: (key: Buffer) => void;
  readonly reject: (error: unknown) => void;
}

/** Derives keys from passwords, one at a time, because logins share their threads with the disk. */
export class Derivations {
  private readonly own: Job[] = [];
  private readonly guesses = new FairQueue<Job>(MAX_GUESSES);
  private isWorking = false;

  constructor(
    private readonly derive = ({ password, salt, iterations, keyBytes, hash }: KeySource) =>
      pbkdf2Async(password, salt, iterations, keyBytes, hash),
  ) {}

  /** Derives a key from a stored password, before all guesses. Each user needs it only once. */
  run(source: KeySource): Promise<Buffer> {
    return new Promise((resolve, reject) => {
      this.own.push({ derive: async () => this.derive(source), resolve, reject });
      void this.work();
    });
  }

  /**
   * Derives a key from a password that a client sent. Addresses take turns; beyond the limit, the
   * one with the most jobs loses its latest.
   * @throws TooManyLogins; the signal's reason
   */
  guess(source: KeySource, peer: Peer): Promise<Buffer> {
    const derive = async (): Promise<Buffer> => {
      peer.closed.throwIfAborted();
      return await this.derive(source);
    };
    return new Promise((resolve, reject) => {
      const rejected = this.guesses.add(originOf(peer), { derive, resolve, reject });
      rejected?.reject(new TooManyLogins('Too many clients log in at the same time.'));
      void this.work();
    });
  }

  private async work(): Promise<void> {
    if (this.isWorking) return;
    this.isWorking = true;
    for (let next = this.next(); next; next = this.next()) {
      await next.derive().then(next.resolve, next.reject);
    }
    this.isWorking = false;
  }

  private next(): Job | undefined {
    return this.own.shift() ?? this.guesses.take();
  }
}
