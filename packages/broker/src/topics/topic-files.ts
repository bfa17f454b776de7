import { lstat, mkdir, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { NamedError } from '../named-error.js';
import { nodeFiles } from '../storage/files.js';
import { readJsonFile } from './damaged-file.js';
import type { TopicRecord } from './topic.js';
import { writeFileAtomically } from './write-file-atomically.js';

const RECORD = 'topic.json';

/** Two directories contain a topic with the same name. Only the operator can choose one. */
export class TopicKeptTwice extends NamedError {
  constructor(
    readonly topic: string,
    readonly directories: readonly string[],
  ) {
    super(
      `Two directories contain the topic ${topic}: ${directories.join(' and ')}. ` +
        'Move one of them out of the data directory.',
    );
  }
}

/** A directory contains a topic whose id names another directory. It is a copy, or was renamed. */
export class TopicMisplaced extends NamedError {
  constructor(
    readonly topic: string,
    readonly directory: string,
    readonly rightDirectory: string,
  ) {
    super(
      `The directory ${directory} contains the topic ${topic}, which belongs in ${rightDirectory}. ` +
        'If that does not exist, rename the directory. Otherwise move it out of the data directory.',
    );
  }
}

/**
 * Topics on disk: `<directory>/<topic id>/topic.json`, and one directory per partition next to it.
 * A topic's directory without `topic.json` is left from a crash. The broker touches nothing else
 * there.
 */
export class TopicFiles {
  constructor(
    private readonly directory: string,
    private readonly durable: boolean,
    /** Called before each change; throws to prevent it. */
    private readonly guard: () => void,
  ) {}

  partitionDirectory(topicId: string, partition: number): string {
    return join(this.directory, topicId, String(partition));
  }

  /**
   * Loads all topics, and removes what a crash left of others.
   * @throws TopicKeptTwice, TopicMisplaced, DamagedFile
   */
  async load(): Promise<readonly TopicRecord[]> {
    await mkdir(this.directory, { recursive: true });
    const byName = new Map<string, TopicRecord>();
    for (const id of await readdir(this.directory)) {
      const record = await this.loadOne(id);
      if (record) this.addOnce(byName, record);
      else if (await this.isLeftover(id)) await this.removeTopic(id);
    }
    await this.sync(this.directory);
    return [...byName.values()];
  }

  private addOnce(byName: Map<string, TopicRecord>, record: TopicRecord): void {
    const other = byName.get(record.name);
    if (other) {
      const directories = [other, record].map(({ id }) => join(this.directory, id));
      throw new TopicKeptTwice(record.name, directories);
    }
    byName.set(record.name, record);
  }

  private async loadOne(id: string): Promise<TopicRecord | undefined> {
    const directory = join(this.directory, id);
    const file = join(directory, RECORD);
    const record = await readJsonFile<TopicRecord>(file, isTopicRecord).catch((error: unknown) => {
      // Not a topic, but a file or a directory of another program.
      if ((error as NodeJS.ErrnoException).code === 'ENOTDIR' || !isTopicId(id)) return undefined;
      throw error;
    });
    if (record === undefined || record.id === id) return record;
    throw new TopicMisplaced(record.name, directory, join(this.directory, record.id));
  }

  /** Whether something without a record is what a crash left of a topic. */
  private async isLeftover(id: string): Promise<boolean> {
    return isTopicId(id) && (await lstat(join(this.directory, id))).isDirectory();
  }

  async save(record: TopicRecord): Promise<void> {
    this.guard();
    const directory = join(this.directory, record.id);
    await mkdir(directory, { recursive: true });
    await this.sync(this.directory);
    await writeFileAtomically(join(directory, RECORD), JSON.stringify(record), this.durable);
  }

  /** Replaces a record. Restores the former one if that fails, even if only the sync fails. */
  async replace(former: TopicRecord, record: TopicRecord): Promise<void> {
    try {
      await this.save(record);
    } catch (error) {
      // Report the first failure. The former record usually still exists.
      await this.save(former).catch(() => undefined);
      throw error;
    }
  }

  /**
   * Syncs the names in a topic's directory, so that a power failure neither loses new partitions
   * nor restores a removed record.
   */
  async syncTopic(id: string): Promise<void> {
    await this.sync(join(this.directory, id));
  }

  /** Removes incomplete partitions, from one number up to another (exclusive). */
  async removePartitions(id: string, from: number, to: number): Promise<void> {
    for (let partition = from; partition < to; partition++) {
      this.guard();
      await rm(this.partitionDirectory(id, partition), { recursive: true, force: true });
    }
  }

  /** Removes `topic.json`. From then on, the topic no longer exists. */
  async removeRecord(id: string): Promise<void> {
    this.guard();
    await rm(join(this.directory, id, RECORD), { force: true });
  }

  /** Removes a topic's directory, its record first, so that a crash leaves nothing to open. */
  async removeTopic(id: string): Promise<void> {
    await this.removeRecord(id);
    this.guard();
    await rm(join(this.directory, id), { recursive: true, force: true });
  }

  private async sync(directory: string): Promise<void> {
    if (this.durable) await nodeFiles.syncPath(directory);
  }
}

function isTopicId(name: string): boolean {
  return /^[\da-f]{32}$/.test(name);
}

function isTopicRecord({ name, id, partitions, configs }: Partial<TopicRecord>): boolean {
  const isNamed = typeof name === 'string' && typeof id === 'string' && isTopicId(id);
  return isNamed && Number.isSafeInteger(partitions) && typeof configs === 'object' && !!configs;
}
