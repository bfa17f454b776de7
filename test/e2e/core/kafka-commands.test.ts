import { MillraceError, type CloudEvent } from '@millrace/client';
import { KafkaEvent, type DomainEventName } from '@millrace/nest/kafka';
import { Controller } from '@nestjs/common';
import { EventPattern, Payload } from '@nestjs/microservices';
import { lastValueFrom } from 'rxjs';

import { domainEvents } from '#kafka/contracts/index.js';
import { uniqueName } from '../../support/client.js';
import { eventually } from '../../support/eventually.js';
import { layout, useMillrace } from '../../support/use-millrace.js';
import {
  failureOf,
  plain,
  testEveryCommand,
  useServices,
  withOptions,
} from '../support/nest-clients.js';

const millrace = useMillrace();

describe('commands over Kafka', () => {
  testEveryCommand(millrace, layout === 'together' ? [withOptions, plain] : [withOptions]);

  describe('that Millrace refuses', () => {
    const services = useServices(millrace);

    it('fail with a MillraceError that has the code of REST', async () => {
      const id = await millrace().createStream(await millrace().createTopic({ partitions: 1 }));
      const apiKey = await millrace().createKey({ scopes: ['publish'] });
      const client = await services().connect({ apiKey });
      const pause = 'subscriptions.subscription.pause.v1';

      const error = await failureOf(client.send(pause, { id }));
      expect(error).toBeInstanceOf(MillraceError);
      expect(error).toMatchObject({ code: 'AUTH.SCOPE_MISSING', transient: false });
      expect(await millrace().must('GET', `/v1/subscriptions/${id}`)).toMatchObject({
        status: 'active',
      });
      const publish = client.send('ingest.events.publish.v1', { topic: 42 } as never);
      expect(await failureOf(publish)).toMatchObject({ code: 'REQUEST.INVALID' });
    });
  });

  describe('and domain events', () => {
    const services = useServices(millrace);

    it('@EventPattern makes its event the cause of an emit and a command that it does not await', async () => {
      const topic = uniqueName('orders');
      await services().createTopics(topic);
      await millrace().createTopic({}, topic);
      const kafka = await services().connect();
      const events: CloudEvent[] = [];
      let replied: Promise<unknown> | undefined;
      @Controller()
      class Listener {
        @EventPattern<string>(topic)
        onEvent(@Payload() event: CloudEvent): void {
          if (events.push(event) > 1) return;
          kafka.emit(topic, 'next');
          const next = { specversion: '1.0', id: '2', source: '/test', type: 'next' };
          replied = lastValueFrom(
            kafka.send('ingest.events.publish.v1', { topic, events: [next] }),
          );
        }
      }
      await lastValueFrom(kafka.emit(topic, new KafkaEvent({ id: 'ö', tenant: 'red', data: 1 })));
      await services().serve(Listener);

      await eventually(() => events[2], Boolean);
      await replied;
      const stored = millrace().library().tail(topic, { from: 'earliest' });
      const { messageId } = (await stored.next().finally(() => stored.return())).value!;
      for (const effect of events.slice(1))
        expect(effect).toMatchObject({ correlationid: messageId, causationid: messageId });
    });

    it('@EventPattern gets each change of a subscription as a CloudEvent', async () => {
      const events: CloudEvent<{ id?: string }>[] = [];
      @Controller()
      class Listener {
        @EventPattern(domainEvents.map(({ name }) => name))
        onEvent(@Payload() event: CloudEvent<{ id?: string }>): void {
          events.push(event);
        }
      }
      const topic = await millrace().createTopic({ partitions: 1 });
      const id = await millrace().createStream(topic);
      await services().serve(Listener);
      const path = `/v1/subscriptions/${id}`;
      await millrace().must('POST', `${path}/pause`);
      await millrace().must('POST', `${path}/resume`);
      await millrace().must('PATCH', path, { json: { filter: { exact: { type: 'x' } } } });
      await millrace().must('DELETE', path);

      const told = (name: DomainEventName) =>
        eventually(() => events.find(({ type, data }) => type === name && data.id === id), Boolean);
      expect(await told('subscriptions.subscription.created.v1')).toMatchObject({
        specversion: '1.0',
        data: { topic },
      });
      expect(await told('subscriptions.subscription.paused.v1')).toMatchObject({
        data: { status: 'paused' },
      });
      await told('subscriptions.subscription.resumed.v1');
      await told('subscriptions.subscription.updated.v1');
      await told('subscriptions.subscription.deleted.v1');
    });
  });
});
