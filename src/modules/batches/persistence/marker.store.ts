import { Injectable } from '@nestjs/common';
import { InjectDataSource } from '@nestjs/typeorm';
import type { DataSource, EntityManager } from 'typeorm';

import { translateDatabaseError } from '#lib/database/database.errors.js';
import type { Markers } from '../pipeline/destinations/directory-folder.js';

/** The names of marker files, in Postgres. Its methods throw DatabaseUnavailable. */
@Injectable()
export class MarkerStore implements Markers {
  constructor(@InjectDataSource('batches') private readonly dataSource: DataSource) {}

  find(uid: string, url: string): Promise<string | undefined> {
    return this.nameFrom(`SELECT name FROM directory_markers WHERE owner_uid = $1 AND url = $2`, [
      uid,
      url,
    ]);
  }

  async record(uid: string, url: string, name: string): Promise<string> {
    // The update changes nothing, but makes Postgres return the existing row.
    const stored = await this.nameFrom(
      `INSERT INTO directory_markers (owner_uid, url, name) VALUES ($1, $2, $3)
       ON CONFLICT (owner_uid, url) DO UPDATE SET name = directory_markers.name RETURNING name`,
      [uid, url, name],
    );
    return stored!;
  }

  private async nameFrom(sql: string, values: string[]): Promise<string | undefined> {
    try {
      return (await this.dataSource.query<{ name: string }[]>(sql, values))[0]?.name;
    } catch (error) {
      throw translateDatabaseError(error);
    }
  }
}

/** Deletes the rows of a deleted subscription or job. Its files stay. */
export async function forgetMarkers(manager: EntityManager, ownerUid: string): Promise<void> {
  await manager.query(`DELETE FROM directory_markers WHERE owner_uid = $1`, [ownerUid]);
}
