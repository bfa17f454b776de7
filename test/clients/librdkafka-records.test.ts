import { CODECS, recordsArrive } from './support/arriving-records.js';
import { describeOnce } from './support/describe-once.js';
import { librdkafka } from './support/librdkafka.js';
import { RdProducer } from './support/rd-producer.js';

describeOnce('what librdkafka writes', () => {
  /** What this build can pack with. */
  const codecs = CODECS.filter(
    (codec) => codec === 'none' || librdkafka().features.includes(codec),
  );

  recordsArrive(async (topic, codec, records) => {
    const producer = await RdProducer.open({ 'compression.codec': codec });
    for (const { headers, ...record } of records) {
      const pairs = headers.map(([name, value]) => ({ [name]: value }));
      producer.produce(topic, { ...record, headers: pairs });
    }
    await producer.flush();
    await producer.close();
    const refused = producer.reports.find(({ error }) => error)?.error;
    if (refused) throw refused;
  }, codecs);
});
