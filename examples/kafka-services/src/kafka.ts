import { ClientsModule, Transport, type KafkaOptions } from '@nestjs/microservices';

/** The options of a service's Kafka transport. */
export const kafkaOptions = (service: string): NonNullable<KafkaOptions['options']> => ({
  client: {
    clientId: service,
    brokers: (process.env['KAFKA_BROKERS'] ?? '127.0.0.1:9092').split(','),
  },
  consumer: { groupId: service, maxWaitTimeInMs: 500 },
  subscribe: { fromBeginning: true },
});

/** Provides a `ClientKafka` that only emits, under the token `KAFKA`. */
export const producerOf = (service: string) =>
  ClientsModule.registerAsync([
    {
      name: 'KAFKA',
      useFactory: () => ({
        transport: Transport.KAFKA,
        options: { ...kafkaOptions(service), producerOnlyMode: true },
      }),
    },
  ]);
