import { DeliveryProcess } from '#engine/delivery-process.js';
import { WritingProcess } from '#modules/batches/pipeline/writing/writing-process.js';
import { Readers } from '#modules/streams/reading/readers.js';
import { startApp, stopApp } from '#platform/application.js';
import { settingsOf, testBed } from '../../support/module-app.js';

describe('a shutdown', () => {
  it('ends the streams before it waits for the deliveries of other kinds', async () => {
    const bed = await testBed();
    const app = await startApp(settingsOf(bed, ['streams', 'queues', 'webhooks', 'batches']));
    const ended: string[] = [];
    for (const type of [Readers, DeliveryProcess, WritingProcess]) {
      for (const part of app.get<{ onModuleDestroy(): Promise<void> }>(type, { each: true })) {
        const end = part.onModuleDestroy.bind(part);
        part.onModuleDestroy = () => {
          ended.push(type.name);
          return end();
        };
      }
    }
    await stopApp(app);
    await bed.database.drop();
    expect(ended).toHaveLength(4);
    expect(ended[0]).toBe(Readers.name);
  });
});
