import { Injectable, type OnModuleDestroy } from '@nestjs/common';

import { schemasState } from '#kafka/contracts/catalog.contracts.js';
import type { StateIndex } from '#kafka/transport/state/state-index.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';
import { InjectStateTable } from '#kafka/transport/tokens.js';
import { boundedMap } from '#lib/collections/bounded-map.js';
import { compileSchema, type SchemaValidator } from '#model/events/schema/compile-schema.js';
import { versionAt, type RecordPlace } from '#model/topics/schema-history.js';
import type { SchemaState } from '#model/topics/topic-state.js';
import { SchemaUnusable } from './domain/admission.errors.js';

/** Size of the cache, which drops the least recently used schema. */
const MAX_COMPILED = 1_000;
/** The schema of this type applies to all types without their own. */
export const ANY_TYPE = '*';

const keyOf = (topicUid: string, type: string): string => `${topicUid}/${type}`;

/** Compiles registered schemas at their first use and caches the validators. */
@Injectable()
export class CompiledSchemas implements OnModuleDestroy {
  private readonly index: StateIndex<SchemaState>;
  private readonly compiled = boundedMap<SchemaValidator>(MAX_COMPILED);
  /** The last used validator. Consecutive events often have the same type. */
  private latest: { readonly state: SchemaState; readonly validator: SchemaValidator } | undefined;
  private readonly stopListening: () => void;

  constructor(@InjectStateTable(schemasState) schemas: StateTable<SchemaState>) {
    this.index = schemas.indexBy(({ topicUid, type }) => keyOf(topicUid, type));
    this.stopListening = schemas.onChange((uid) => {
      this.compiled.delete(uid);
      if (this.latest?.state.uid === uid) this.latest = undefined;
    });
  }

  onModuleDestroy(): void {
    this.stopListening();
  }

  /**
   * The validator for an event type in a topic: the type's own, or else that of `*`.
   * @throws SchemaUnusable if the schema cannot be compiled
   */
  validatorOf(topicUid: string, type: string): SchemaValidator | undefined {
    const schema = this.stateOf(topicUid, type);
    return schema === undefined ? undefined : this.validator(schema);
  }

  /** Whether a type had a schema of its own when a record was written. */
  hasOwnAt(topicUid: string, type: string, record: RecordPlace): boolean {
    const state = this.index.get(keyOf(topicUid, type));
    return state !== undefined && versionAt(state, record) !== undefined;
  }

  /** Like `validatorOf`, with the schemas that a topic had when a record was written. */
  validatorAt(topicUid: string, type: string, record: RecordPlace): SchemaValidator | undefined {
    for (const name of [type, ANY_TYPE]) {
      const state = this.index.get(keyOf(topicUid, name));
      const found = state && versionAt(state, record);
      if (!found) continue;
      if (found === state) return this.validator(state);
      const key = `${state.uid}/${found.version}`;
      const validator = this.compiled.get(key) ?? this.compile({ ...state, ...found });
      this.compiled.set(key, validator);
      return validator;
    }
    return undefined;
  }

  /**
   * Waits for new schemas of these types. Afterwards, `validatorOf` finds every schema
   * that existed at the time of the call.
   * @throws TransportUnavailable if Kafka is not available
   */
  async awaitSchemasOf(topicUid: string, types: Iterable<string>): Promise<void> {
    const missing = [...new Set(types)].filter((type) => !this.stateOf(topicUid, type));
    await Promise.all(missing.map((type) => this.index.lookup(keyOf(topicUid, type))));
  }

  private stateOf(topicUid: string, type: string): SchemaState | undefined {
    return this.index.get(keyOf(topicUid, type)) ?? this.index.get(keyOf(topicUid, ANY_TYPE));
  }

  private validator(state: SchemaState): SchemaValidator {
    if (state === this.latest?.state) return this.latest.validator;
    const validator = this.compiled.get(state.uid) ?? this.compile(state);
    this.compiled.set(state.uid, validator);
    this.latest = { state, validator };
    return validator;
  }

  private compile({ schema, type, version }: SchemaState): SchemaValidator {
    try {
      return compileSchema(schema);
    } catch (error) {
      const options = { cause: error };
      const details = { type, version };
      throw new SchemaUnusable(
        `The schema of type "${type}" cannot be compiled.`,
        details,
        options,
      );
    }
  }
}
