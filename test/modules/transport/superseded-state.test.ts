import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';

import { startBroker } from 'millrace-broker';
import { TransportCore } from '#kafka/transport/transport-core.js';
import { freshDatabase } from '../../support/fresh-database.js';
import { untilPasses } from '../../support/until-passes.js';
import { ToyApp } from './support/toy-app.js';
import { alpha, widgets } from './support/toy-contracts.js';
import { removeWidget, saveWidget } from './support/toy-widgets.js';

/** The widgets' names that any file below a directory contains. */
async function namesIn(directory: string): Promise<string[]> {
  let text = '';
  for (const entry of await readdir(directory, { recursive: true, withFileTypes: true }))
    if (entry.isFile()) text += await readFile(join(entry.parentPath, entry.name), 'latin1');
  return [...new Set(text.match(/[a-z]+-secret/g))].sort();
}

it("superseded state leaves the broker's files after the compaction lag", async () => {
  const broker = await startBroker({ cleanIntervalMs: 100 });
  const database = await freshDatabase();
  const brokers = [`127.0.0.1:${broker.port}`];
  const owner = await ToyApp.start({
    databaseUrl: database.url,
    prefix: 'toy.',
    brokers,
    modules: [alpha],
  });
  const untilFilesHave = (...names: string[]) =>
    untilPasses(async () => expect(await namesIn(broker.dataDir)).toEqual(names));
  try {
    await saveWidget(owner, 'changed', 1, { name: 'former-secret', size: 1 });
    await saveWidget(owner, 'changed', 2, { name: 'present-secret', size: 1 });
    await saveWidget(owner, 'gone', 1, { name: 'deleted-secret', size: 1 });
    await removeWidget(owner, 'gone', 2);
    await untilFilesHave('deleted-secret', 'former-secret', 'present-secret');

    const { log, names } = owner.app.get(TransportCore, { strict: false });
    const lag = 'max.compaction.lag.ms';
    expect(await log.admin.ownTopicConfigs(names.of(widgets))).toMatchObject({ [lag]: '900000' });
    await log.admin.setTopicConfigs(names.of(widgets), { [lag]: '1' });
    await untilFilesHave('present-secret');
  } finally {
    await owner.stop();
    await broker.stop();
    await database.drop();
  }
});
