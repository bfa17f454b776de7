/**
 * Records the files in test/support/recorded/: node record.mjs BROKER REGISTRY NAME [TOPIC].
 * NAME is `confluent-kafka` or `apicurio`, whose serializers then write a new topic. For `debezium`,
 * run examples/debezium first, and name its topic.
 */
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { confluentKafka, mavenJars } from '../../kafka/cached-tools.mjs';

const run = promisify(execFile);
const [broker, registry, name, topic = `${name}-${Date.now()}`] = process.argv.slice(2);
const APICURIO = {
  '2.6.13.Final': (format) => `apicurio-registry-serdes-${format}-serde`,
  '3.1.7': (format) => `apicurio-registry-${format}-serde-kafka`,
};
/** The registry's answers, by path. */
const replies = {};

/** Karapace has no GUIDs, so each id gets one here, and a GUID gets the answer of its id. */
const GUID = '5c1e3a70-0000-4000-8000-';

async function ask(path, request) {
  const byId = path.replace(new RegExp(`/guids/${GUID}0*`), '/ids/');
  const response = await fetch(registry + byId, request);
  const body = await response.json();
  if (request?.body && body.id) body.guid ??= GUID + String(body.id).padStart(12, '0');
  return (replies[path] = { status: response.status, body });
}

const relay = createServer(async (request, response) => {
  const { method, url } = request;
  const headers = { 'content-type': 'application/vnd.schemaregistry.v1+json' };
  const { status, body } = await ask(url, {
    method,
    headers,
    body: (await text(request)) || undefined,
  });
  response.writeHead(status, headers).end(JSON.stringify(body));
});
await once(relay.listen(0, '127.0.0.1'), 'listening');
const args = [broker, `http://127.0.0.1:${relay.address().port}`, topic];

const python = async (script) =>
  run(join(await confluentKafka(), 'bin/python'), ['-B', script, ...args], {
    cwd: import.meta.dirname,
  });

async function apicurio(version, artifact) {
  const formats = ['avro', 'protobuf', 'jsonschema'];
  const artifacts = formats.map((format) => `io.apicurio:${artifact(format)}:${version}`);
  // The okio of 3.1.7 needs a newer Kotlin than Maven chooses.
  artifacts.push('org.jetbrains.kotlin:kotlin-stdlib:2.2.20');
  const jars = join(await mavenJars(`apicurio-${version}`, artifacts), '*');
  const program = ['ApicurioRecords.java', ...args, version.slice(0, 3)];
  await run('java', ['-cp', jars, '-Dschemas=schemas', ...program], { cwd: import.meta.dirname });
}

/** Asks for a schema and its references, as Millrace does. */
async function crawl(path) {
  const { references } = (await ask(path)).body;
  for (const { subject, version } of references ?? [])
    await crawl(`/subjects/${encodeURIComponent(subject)}/versions/${version}?deleted=true`);
}

if (name === 'confluent-kafka') await python('produce.py');
if (name === 'apicurio') for (const each of Object.entries(APICURIO)) await apicurio(...each);
const records = JSON.parse((await python('read.py')).stdout);
for (const { id, guid } of Object.values(replies).map(({ body }) => body)) {
  if (id) await crawl(`/schemas/ids/${id}`);
  if (guid && name === 'confluent-kafka') await crawl(`/schemas/guids/${guid}`);
}
await crawl('/schemas/ids/999999');
relay.close().closeAllConnections();

const lines = (items) => items.map((item) => JSON.stringify(item)).join(',\n');
await writeFile(
  join(import.meta.dirname, `../../support/recorded/${name}.snapshot.json`),
  `{"records":[\n${lines(records)}\n],"replies":[\n${lines(Object.entries(replies))}\n]}\n`,
);
