import { withMillrace } from '@millrace/client/kafka';
import { Kafka } from 'kafkajs';

const kafka = withMillrace(new Kafka({ brokers: process.argv.slice(2) }));

const consumer = kafka.consumer({ groupId: 'billing' });
process.once('SIGINT', () => consumer.disconnect());
await consumer.connect();
await consumer.subscribe({ topics: ['payments'], fromBeginning: true });
await consumer.run({
  async eachMessage({ message }) {
    const { total } = JSON.parse(message.value);
    if (total < 0) throw new Error('The total is negative.');
    console.log(`booked ${total}`);
  },
});
