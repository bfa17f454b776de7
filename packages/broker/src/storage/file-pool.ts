import { type Files } from './files.js';

/** Keeps a file open until it is released. */
export interface FileLease extends Disposable {
  readonly fd: number;
}

/**
 * Limits the number of open files, so that a process can have thousands of partitions. Never closes
 * a leased file, even if it was removed.
 */
export class FilePool {
  /** In order of last use. */
  private readonly opened = new Set<PooledFile>();

  constructor(
    private readonly files: Files,
    private readonly maxOpen: number,
  ) {}

  /** A file of the pool, which opens at its first use. */
  file(path: string): PooledFile {
    return new PooledFile(path, this);
  }

  get openCount(): number {
    return this.opened.size;
  }

  /** The file's handle, opened if necessary. Valid until the next use of the pool. */
  use(file: PooledFile, create: boolean): number {
    let fd = file.fd;
    if (fd === undefined) {
      this.makeRoom();
      fd = this.files.open(file.path, create);
      file.fd = fd;
    } else {
      this.opened.delete(file);
    }
    this.opened.add(file);
    return fd;
  }

  close(file: PooledFile): void {
    if (file.fd === undefined) return;
    this.files.close(file.fd);
    file.fd = undefined;
    this.opened.delete(file);
  }

  closeAll(): void {
    for (const file of this.opened) this.close(file);
  }

  private makeRoom(): void {
    for (const file of this.opened) {
      if (this.opened.size < this.maxOpen) return;
      if (file.leases === 0) this.close(file);
    }
  }
}

/** One file of a pool. */
export class PooledFile {
  /** The handle while the file is open; only the pool sets it. */
  fd: number | undefined;
  /** The number of current leases. */
  leases = 0;
  private abandoned = false;

  constructor(
    readonly path: string,
    private readonly pool: FilePool,
  ) {}

  /** The handle for immediate, synchronous work. */
  use(create = false): number {
    return this.pool.use(this, create);
  }

  /** Keeps the file open during asynchronous work. */
  lease(): FileLease {
    const fd = this.pool.use(this, false);
    this.leases++;
    let held = true;
    return {
      fd,
      [Symbol.dispose]: () => {
        if (!held) return;
        held = false;
        this.leases--;
        if (this.abandoned && this.leases === 0) this.pool.close(this);
      },
    };
  }

  /** Closes the file, now or after its last lease. Do not use it afterwards. */
  abandon(): void {
    this.abandoned = true;
    if (this.leases === 0) this.pool.close(this);
  }
}
