import { isDeepStrictEqual } from 'node:util';
import type { InstallationFacts } from '#kafka/transport/installation/installation-log.js';
import type { KafkaRestore } from '#lib/config/kafka.config.js';
import type { Settings } from '#lib/config/settings.js';
import { withSession } from '#lib/database/session.js';
import type { PlatformLog } from '../supervised-process.js';
import type { InstallationTopic, Leaders } from './installation-topic.js';
import { isLost, requireAbandoned, restoreOf, shiftOf, type StoredMark } from './kafka-marks.js';
import { schemasAmong } from './pool-sizes.js';
import { storeMarks } from './stored-marks.js';

/** Compares Kafka once with the marks of the process's modules, and renews them (ADR 136). */
export class KafkaCheck {
  /** @param stored read it before `compare`, because a replica writes to Kafka first */
  constructor(
    private readonly topic: InstallationTopic,
    private readonly settings: Pick<Settings, 'modules' | 'kafka' | 'database'>,
    private readonly log: PlatformLog,
    private readonly stored: readonly StoredMark[],
  ) {}

  /**
   * Records a restore if Kafka has lost a mark, or if the operator declares one.
   * @param beforeRecording gets whether Postgres has shown the loss, and so is newer than Kafka
   * @returns all restores of this Kafka
   * @throws KafkaRefused for another Kafka; the errors of the log
   */
  async compare(
    { topicId, canRepeat, epochs }: Leaders,
    beforeRecording?: (isDetected: boolean) => Promise<void>,
  ): Promise<readonly KafkaRestore[]> {
    const { records } = this.topic;
    const { kafka } = this.settings;
    // A process without a schema has no mark that shows the age of the copy. Another one declares.
    const name = schemasAmong(this.settings).length > 0 ? kafka.declaredRestore : undefined;
    let known = await records.read();
    // A move has copied the marks. Once `mark` has stored the new id, the former Kafka is refused.
    const formerId = known.moved.find((each) => each.topicId === topicId)?.formerId;
    const own = this.stored.filter((mark) => [topicId, formerId].includes(mark.topicId));
    const lostIn = (facts: InstallationFacts) =>
      own.filter((mark) => canRepeat && isLost(mark, facts));
    if (lostIn(known).length > 0) known = await records.readFromLeader();
    const isDeclared = name !== undefined && !known.restoreNames.includes(name);
    // Without any mark, nothing shows the age of the copy. Only the operator may rewind that far.
    const unexplained = known.marks.size === 0 && !isDeclared ? lostIn(known) : [];
    const strangers = this.stored
      .filter((mark) => !own.includes(mark) || unexplained.includes(mark))
      .map(({ module }) => module);
    if (strangers.length > 0) {
      const isSameTopic = own.length === this.stored.length;
      requireAbandoned({ modules: strangers, isSameTopic }, topicId, kafka);
      this.log.warn(`The events in the former Kafka of ${strangers.join(', ')} are abandoned.`);
    }
    const lost = unexplained.length > 0 ? [] : lostIn(known);
    if (lost.length === 0 && !isDeclared) return known.restores;
    await beforeRecording?.(lost.length > 0);
    if (!canRepeat) {
      // The embedded broker needs no shift. This follows no restore, so it only stores the name.
      await records.write({ restore: { epochs, shift: 0, follows: -1, name } });
      return known.restores;
    }
    const found = restoreOf(lost.length > 0 ? lost : own, known, Date.now());
    // A new topic lacks the names of former restores, and a forgotten one must rewind nothing.
    const isNewTopic = strangers.length > 0 && known.marks.size === 0;
    const restore = isNewTopic ? { ...found, epochs } : found;
    await records.write({ restore: { ...restore, follows: shiftOf(known.restores), name } });
    this.log.warn(
      'Kafka has gone back to an older state. Each subscription that had read further records a gap, and gets all new events.',
    );
    return (await records.read()).restores;
  }

  /**
   * Writes the present epochs to Kafka, and then their offset to Postgres, so that Postgres is never
   * ahead. Call it only right after `compare`: a new mark can hide a lost one.
   */
  async mark({ topicId, epochs }: Leaders): Promise<void> {
    const { records } = this.topic;
    const modules = schemasAmong(this.settings);
    const { marks, restores } = await records.read();
    const outdated = modules.filter(
      (each) => JSON.stringify(marks.get(each)?.epochs) !== JSON.stringify(epochs),
    );
    await records.write({ marks: new Map(outdated.map((module) => [module, epochs])) });
    const written = outdated.length === 0 ? marks : (await records.read()).marks;
    const changed = [...written]
      .filter(([module]) => modules.includes(module))
      .map(([module, { offset }]) => ({ module, topicId, offset, shift: shiftOf(restores) }))
      .filter((mark) => !this.stored.some((each) => isDeepStrictEqual({ ...each }, mark)));
    if (changed.length > 0)
      await withSession(this.settings.database.url, (session) => storeMarks(session, changed));
  }
}
