import { Injectable } from '@nestjs/common';
import { InjectDataSource } from '@nestjs/typeorm';
import { DataSource, MoreThan, type EntityManager } from 'typeorm';

import { rowOf } from '#lib/database/entities.js';
import type { SchemaSubject, SchemaVersion, SubjectSummary } from '../domain/event-schema.js';
import { SchemaSubjectEntity } from './schema-subject.entity.js';
import { SchemaVersionEntity } from './schema-version.entity.js';

/** Selects the subjects that have a schema. Only they have a published state. */
export const withSchema = { newest: MoreThan(0) };

/** Schemas in Postgres. Methods with a manager run in its transaction. */
@Injectable()
export class SchemaStore {
  constructor(@InjectDataSource('catalog') private readonly dataSource: DataSource) {}

  async find(
    topicUid: string,
    type: string,
    manager: EntityManager = this.dataSource.manager,
  ): Promise<SchemaSubject | undefined> {
    return (await manager.findOneBy(SchemaSubjectEntity, { topicUid, type })) ?? undefined;
  }

  async findVersion(
    subjectUid: string,
    number: number,
    manager: EntityManager = this.dataSource.manager,
  ): Promise<SchemaVersion | undefined> {
    return (await manager.findOneBy(SchemaVersionEntity, { subjectUid, number })) ?? undefined;
  }

  /** Subjects of a topic, sorted by type. */
  async list(topicUid: string, limit: number, afterType = ''): Promise<readonly SubjectSummary[]> {
    return this.dataSource.query(
      `SELECT uid, type, compatibility, newest, description, deprecated,
              json_array_length(examples::json) AS "exampleCount"
       FROM schema_subjects WHERE topic_uid = $1 AND type > $2 ORDER BY type LIMIT $3`,
      [topicUid, afterType, limit],
    );
  }

  /** The first of these topics that describes a type. One with an example comes first. */
  async topicWith(type: string, topics: readonly string[]): Promise<string | undefined> {
    const [found] = await this.dataSource.query<{ name: string }[]>(
      `SELECT t.name FROM schema_subjects s JOIN topics t ON t.uid = s.topic_uid
       WHERE s.type = $1 AND t.name = ANY($2::text[])
       ORDER BY s.examples = '[]', array_position($2::text[], t.name) LIMIT 1`,
      [type, topics],
    );
    return found?.name;
  }

  /** The types that no topic of the portal describes. A final `*` stands for any text. */
  async unknownToPortal(types: readonly string[]): Promise<readonly string[]> {
    const rows = await this.dataSource.query<{ asked: string }[]>(
      `SELECT asked FROM unnest($1::text[]) AS asked WHERE NOT EXISTS (
         SELECT FROM schema_subjects s JOIN topics t ON t.uid = s.topic_uid WHERE t.portal
           AND (s.type = asked OR right(asked, 1) = '*' AND starts_with(s.type, left(asked, -1))))`,
      [types],
    );
    return rows.map(({ asked }) => asked);
  }

  /** All subjects of a topic. The transaction must have locked the topic. */
  async ofTopic(manager: EntityManager, topicUid: string): Promise<readonly SchemaSubject[]> {
    return manager.findBy(SchemaSubjectEntity, { topicUid });
  }

  /** The subjects of a topic to which the schema of `*` applies. */
  async withoutSchema(manager: EntityManager, topicUid: string): Promise<readonly SchemaSubject[]> {
    return manager.findBy(SchemaSubjectEntity, { topicUid, newest: 0 });
  }

  async insert(manager: EntityManager, subject: SchemaSubject): Promise<void> {
    await manager.insert(SchemaSubjectEntity, rowOf<SchemaSubjectEntity>(subject));
  }

  async update(manager: EntityManager, subject: SchemaSubject): Promise<void> {
    await manager.update(
      SchemaSubjectEntity,
      { uid: subject.uid },
      rowOf<SchemaSubjectEntity>(subject),
    );
  }

  async addVersion(manager: EntityManager, version: SchemaVersion): Promise<void> {
    await manager.insert(SchemaVersionEntity, rowOf<SchemaVersionEntity>(version));
  }

  /** Removes a subject with all its versions. */
  async remove(manager: EntityManager, uid: string): Promise<void> {
    await manager.delete(SchemaSubjectEntity, { uid });
  }

  /** Removes all schemas of a topic. */
  async removeOfTopic(manager: EntityManager, topicUid: string): Promise<void> {
    await manager.delete(SchemaSubjectEntity, { topicUid });
  }
}
