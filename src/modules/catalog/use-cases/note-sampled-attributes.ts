import { isDeepStrictEqual } from 'node:util';
import { Injectable } from '@nestjs/common';

import { topicsState } from '#kafka/contracts/catalog.contracts.js';
import { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import { InjectUnitOfWork } from '#kafka/transport/tokens.js';
import { fromRecord } from '#model/events/codec/kafka-binding.js';
import type { LogRecord } from '#model/log/log-record.js';
import { ADDED_HEADERS, attributeSourcesOf } from '#model/topics/attribute-sources.js';
import { isPlain } from '#model/topics/record-attributes.generated.js';
import type { TopicState } from '#model/topics/topic-state.js';
import { topicStateOf } from '../domain/topic.js';
import { TopicStore } from '../persistence/topic.store.js';

/** Stores whether a topic's plain records have a tenant and a type, for `matchWarningOf`. */
@Injectable()
export class NoteSampledAttributes {
  constructor(
    private readonly store: TopicStore,
    @InjectUnitOfWork('catalog') private readonly unitOfWork: UnitOfWork,
  ) {}

  /**
   * An attribute that was found once stays found, so a topic changes only a few times.
   * @param isFull whether the sample is large enough to show that plain records have ceased. Its
   *   CloudEvents then count instead, which ends a warning for good.
   */
  async execute(state: TopicState, records: readonly LogRecord[], isFull: boolean): Promise<void> {
    const { uid, name, sampledAttributes: known = null } = state;
    const hasSources = attributeSourcesOf(state) !== undefined;
    const plain = records.filter(({ headers }) =>
      hasSources ? headers[0]?.name === ADDED_HEADERS : isPlain(headers),
    );
    const lacksAll = known !== null && !known.tenant && !known.type;
    if (plain.length === 0 && !(isFull && lacksAll)) return;
    const events = (plain.length > 0 ? plain : records).map((record) => fromRecord(record));
    const sampledAttributes = {
      tenant: known?.tenant === true || events.some(({ tenant }) => tenant !== undefined),
      type: known?.type === true || events.some(({ type }) => type !== name),
    };
    if (isDeepStrictEqual(sampledAttributes, known)) return;
    await this.unitOfWork.run(async (tx) => {
      const topic = await this.store.lock(tx.manager, uid);
      // The sample says nothing about a setting that has changed meanwhile.
      const isSame = isDeepStrictEqual(topic?.attributesSince, state.attributesSince ?? null);
      if (topic?.status !== 'active' || !isSame) return;
      const hiddenChanges = (topic.hiddenChanges ?? 0) + 1;
      const stored = { ...topic, sampledAttributes, hiddenChanges, version: topic.version + 1 };
      await this.store.update(tx.manager, stored);
      tx.publishState(topicsState, uid, stored.version, topicStateOf(stored));
    });
  }
}
