import { Inject, Injectable } from '@nestjs/common';
import type { ConfigType } from '@nestjs/config';

import { schemasState, topicsState } from '#kafka/contracts/catalog.contracts.js';
import type { StateIndex } from '#kafka/transport/state/state-index.js';
import { StateTables } from '#kafka/transport/state/state-tables.js';
import { boundedMap } from '#lib/collections/bounded-map.js';
import { notificationsConfig } from '#lib/config/notifications.config.js';
import type { AttemptFault } from '#model/deliveries/delivery-shapes.js';
import { fromRecord, type ReadRecord } from '#model/events/codec/kafka-binding.js';
import { frameOf } from '#model/events/registry/frame.js';
import { checkingAt, isDeletedSince } from '#model/topics/schema-history.js';
import { usesRegistry, type TopicState } from '#model/topics/topic-state.js';
import { ANY_TYPE, CompiledSchemas } from './compiled-schemas.js';
import { SchemaMismatch, SchemaMissing, SchemaUnusable } from './domain/admission.errors.js';
import { isRejected, onlyCheck, type EventFault } from './domain/check-schema.js';
import { hasCountedMark } from './domain/counted-mark.js';

const ERRORS = { mismatch: SchemaMismatch, missing: SchemaMissing, unusable: SchemaUnusable };

/** A publishing process learns within this time that a topic has begun to check schemas. */
const SPREADS_WITHIN_MS = 60_000;
const MAX_DELETIONS = 1_000;

/** Whether a process that did not know of the checks yet may have published a record, without a mark. */
const mayPrecedeChecks = ({ schemasSince }: TopicState, record: ReadRecord): boolean =>
  Math.abs(record.timestamp - (schemasSince?.check?.time ?? Infinity)) < SPREADS_WITHIN_MS &&
  record.headers.some(({ name }) => name === 'ce_specversion');

/** What a tenant reads in place of a fault's detail, which may name a hidden field. */
export const HIDDEN_DETAIL =
  'Only the operator can read the details, because the topic hides fields.';

/** Judges records that are in the log already, each by the schema in force when it was written. */
@Injectable()
export class RecordSchemas {
  private readonly topics: StateIndex<TopicState>;
  /** A partition's owner offers a record to all subscriptions in a row. */
  private readonly faults = new WeakMap<ReadRecord, EventFault | undefined>();
  /** By topic and type: the last deleted schema, and when the topic's checks had begun then. */
  private readonly deletions = boundedMap<{ uid: string; began?: number }>(MAX_DELETIONS);

  constructor(
    private readonly schemas: CompiledSchemas,
    @Inject(notificationsConfig.KEY)
    private readonly notifications: ConfigType<typeof notificationsConfig>,
    tables: StateTables,
  ) {
    this.topics = tables.of(topicsState).table.indexBy(({ name }) => name);
    // A topic's rules must not apply before this process has the schemas that came before them.
    tables.of(topicsState).after = tables.of(schemasState);
    tables.of(schemasState).table.onChange((uid, state, previous) => {
      if (state || !previous) return;
      const check = this.topics.get(previous.topic)?.schemasSince?.check;
      const key = `${previous.topicUid}/${previous.type}`;
      if (check) this.deletions.set(key, { uid, began: check.time });
    });
  }

  /** A record's fault; undefined: it has none, or is not judged. */
  faultOf(topic: TopicState, record: ReadRecord): EventFault | undefined {
    const checking = checkingAt(topic, record);
    const { value } = record;
    if (!checking || value === null || topic.name === this.notifications.topic) return undefined;
    if (hasCountedMark(topic.name, record)) return undefined;
    const event = fromRecord(record);
    if (this.hasLostSchema(topic, event.type, record)) return undefined;
    // The registry holds the contract of Avro and Protobuf.
    const isEncoded = usesRegistry(topic) && event.data?.kind !== 'json';
    if (isEncoded && frameOf('value', value, record.headers)) return undefined;
    const validatorOf = (type: string) => this.schemas.validatorAt(topic.uid, type, record);
    return onlyCheck(event, { checking, validatorOf });
  }

  /** Why a record becomes a dead letter of a subscription that has this tenant; undefined: it passes. */
  refusalOf(record: ReadRecord, tenant: string | null): AttemptFault | undefined {
    const topic = this.topics.get(record.topic);
    const checking = topic?.enforceSchemas && checkingAt(topic, record);
    if (!checking || checking === 'check') return undefined;
    const fault = this.faults.getOrInsertComputed(record, () => this.faultOf(topic, record));
    if (fault === undefined || !isRejected(fault, { checking })) return undefined;
    if (mayPrecedeChecks(topic, record)) return undefined;
    const hides = tenant !== null && topic.customerTransform;
    const { code, message } = new ERRORS[fault.reason](hides ? HIDDEN_DETAIL : fault.detail);
    // A member's name may have any character and length, and Postgres must be able to store it.
    return { code, message: message.slice(0, 600).replaceAll(/[\p{Cc}\p{Cs}]/gu, ' ') };
  }

  /** Whether the schema that applied to a record has been deleted. */
  private hasLostSchema(topic: TopicState, type: string, record: ReadRecord): boolean {
    const isLost = (name: string) =>
      isDeletedSince(topic, name, record) || this.isDeletionAhead(topic, name);
    return isLost(type) || (isLost(ANY_TYPE) && !this.schemas.hasOwnAt(topic.uid, type, record));
  }

  /** A deletion can arrive before the topic's state, which says where it took place. */
  private isDeletionAhead({ uid, schemasSince }: TopicState, type: string): boolean {
    const deletion = this.deletions.get(`${uid}/${type}`);
    return (
      deletion !== undefined &&
      deletion.began === schemasSince?.check?.time &&
      !schemasSince?.deleted?.some((each) => each.uid === deletion.uid)
    );
  }
}
