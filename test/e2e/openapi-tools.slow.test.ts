import { execFile } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

import { RealMillrace } from '../crash/support/real-millrace.js';
import { call } from '../crash/support/rest.js';
import { hasPython, redocly, schemathesis } from '../kafka/cached-tools.mjs';

const describeWithPython = (await hasPython()) ? describe : describe.skip;

/** Requests reach entities that exist. None of them has an address, so nothing leaves the machine. */
const SETTINGS = `
warnings = false
request-timeout = 120

[checks]
enabled = false
response_schema_conformance.enabled = true
content_type_conformance.enabled = true
not_a_server_error = { enabled = true, expected-statuses = ["2xx", "3xx", "4xx", "503"] }

[parameters]
"path.topic" = "fuzzed"
"path.id" = "queue"
"query.waitSeconds" = 0

[[operations]]
include-path-regex = "^/v1/streams/"
parameters = { "path.id" = "stream", "query.waitSeconds" = 0 }

[[operations]]
include-path-regex = "^/v1/batch-jobs/"
parameters = { "path.id" = "job" }

# An empty queue would hold each poll.
[[operations]]
include-path = "/v1/queues/{id}/receive"
parameters = { "path.id" = "absent" }

[[operations]]
include-method = "DELETE"
parameters = { "path.id" = "absent", "path.topic" = "absent" }
`;

describe('/openapi.json, checked by tools of others', () => {
  let millrace: RealMillrace;
  let folder: string;

  beforeAll(async () => {
    millrace = await RealMillrace.create();
    folder = await mkdtemp(join(tmpdir(), 'millrace-openapi-'));
    const document = await call(millrace, 'GET', '/openapi.json');
    await writeFile(join(folder, 'openapi.json'), JSON.stringify(document));
  });

  afterAll(async () => {
    await millrace.remove();
    await rm(folder, { recursive: true });
  });

  /** @returns the output of a tool that failed; undefined if it succeeded */
  const faultsBy = (tool: string, ...args: string[]) =>
    new Promise<string | undefined>((resolve) => {
      const quiet = { REDOCLY_TELEMETRY: 'off', REDOCLY_SUPPRESS_UPDATE_NOTICE: 'true' };
      const options = { cwd: folder, env: { ...process.env, ...quiet }, maxBuffer: 2 ** 26 };
      execFile(tool, args, options, (error, stdout) =>
        resolve(error ? `${stdout}\n${error.message}` : undefined),
      );
    });

  it('has no error by Redocly', async () => {
    const tool = join(await redocly(), 'node_modules/.bin/redocly');
    expect(await faultsBy(tool, 'lint', 'openapi.json', '--format', 'stylish')).toBeUndefined();
  }, 600_000);

  describeWithPython('with Python', () => {
    it('describes every response to the requests of Schemathesis, and none gets 500', async () => {
      await call(millrace, 'PUT', '/v1/topics/fuzzed', { partitions: 1 });
      await call(millrace, 'POST', '/v1/topics/fuzzed/events', { n: 1 });
      const topic = 'fuzzed';
      for (const kind of ['queue', 'stream'])
        await call(millrace, 'PUT', `/v1/subscriptions/${kind}`, { topic, kind });
      await call(millrace, 'POST', '/v1/batch-jobs', { id: 'job', topic });
      await writeFile(join(folder, 'schemathesis.toml'), SETTINGS);
      const faults = await faultsBy(
        join(await schemathesis(), 'bin/schemathesis'),
        ...`run openapi.json --url ${millrace.url} --phases coverage --seed 1`.split(' '),
        `--header=Authorization: Bearer ${millrace.adminKey}`,
      );
      expect(faults).toBeUndefined();
    }, 1_200_000);
  });
});
