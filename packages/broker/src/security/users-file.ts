import { readFile } from 'node:fs/promises';
import type { Credentials } from './credentials.js';
import { parseUsersFile } from './parse-users.js';
import { MalformedCredentials, UnusableUsersFile } from './security.errors.js';

/** The current users. */
export interface Users {
  /**
   * @param name who is logging in, if anybody
   * @throws UnusableUsersFile if the broker cannot know them
   */
  current(name?: string): Promise<Credentials>;
}

/**
 * Users in a file that the broker reads at each login, so that changes need no restart. While the
 * file is missing or invalid, its former users stay. If the system cannot read it (too many open
 * files), all logins fail, because a user may have been removed.
 */
export class UsersFile implements Users {
  private lastFailure: string | undefined;
  private running: Promise<Credentials> | undefined;
  private next: Promise<Credentials> | undefined;

  private constructor(
    private readonly file: string,
    private readonly saltSecret: Buffer,
    private bytes: Buffer,
    private credentials: Credentials,
    private readonly onFailure: (error: UnusableUsersFile) => void,
    private readonly read: (file: string) => Promise<Buffer>,
  ) {}

  /**
   * @param saltSecret see Credentials
   * @param onFailure receives each later failure once
   * @throws UnusableUsersFile
   */
  static async open(
    file: string,
    saltSecret: Buffer,
    onFailure: (error: UnusableUsersFile) => void,
    read: (file: string) => Promise<Buffer> = readFile,
  ): Promise<UsersFile> {
    try {
      const bytes = await read(file);
      return new UsersFile(
        file,
        saltSecret,
        bytes,
        parseUsersFile(bytes, saltSecret),
        onFailure,
        read,
      );
    } catch (error) {
      throw new UnusableUsersFile(file, error);
    }
  }

  /** Like `open`, but a file that is unusable from the start has no users until it is mended. */
  static async openOrReport(
    file: string,
    saltSecret: Buffer,
    onFailure: (error: UnusableUsersFile) => void,
  ): Promise<UsersFile> {
    const empty = Buffer.alloc(0);
    const nobody = parseUsersFile(empty, saltSecret);
    const users = new UsersFile(file, saltSecret, empty, nobody, onFailure, readFile);
    // `onFailure` has got the error.
    await Promise.allSettled([users.current()]);
    return users;
  }

  /**
   * Reads the file once at a time, because a thousand logins would load it a thousand times. Calls
   * during a read share the next one, because the current read may have started before the last
   * change.
   */
  current(): Promise<Credentials> {
    if (!this.running) return this.begin();
    this.next ??= this.running.then(
      () => this.begin(),
      () => this.begin(),
    );
    return this.next;
  }

  private begin(): Promise<Credentials> {
    this.next = undefined;
    const running = this.load().finally(() => {
      if (this.next === undefined) this.running = undefined;
    });
    this.running = running;
    return running;
  }

  private async load(): Promise<Credentials> {
    try {
      // Always read the whole file: the same time and size do not prove the same content.
      const bytes = await this.read(this.file);
      if (!bytes.equals(this.bytes)) {
        this.credentials = parseUsersFile(bytes, this.saltSecret);
        this.bytes = bytes;
      }
      this.lastFailure = undefined;
    } catch (error) {
      const failure = new UnusableUsersFile(this.file, error);
      this.reportOnce(failure);
      if (!keepsFormerUsers(error)) throw failure;
    }
    return this.credentials;
  }

  private reportOnce(failure: UnusableUsersFile): void {
    if (failure.message === this.lastFailure) return;
    this.lastFailure = failure.message;
    this.onFailure(failure);
  }
}

function keepsFormerUsers(error: unknown): boolean {
  return (
    error instanceof MalformedCredentials || (error as NodeJS.ErrnoException).code === 'ENOENT'
  );
}
