import { execFile, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { eventually } from '../support/eventually.js';

const { PATH } = process.env;
const COMMAND = join(import.meta.dirname, '../../packages/cli/bin/millrace.mjs');
const isAllowed = spawnSync('unshare', ['-nm', 'ip', 'link', 'add', 'type', 'veth']).status === 0;

/** Each end has a network of its own, so no port or address is shared, and none is left over. */
const DEV = `
  ip link add eth0 type veth peer name eth1
  for ip in 10.0.0.2 10.0.1.2; do ip address add $ip/24 dev eth0; done
  ip link set lo up; ip link set eth0 up; ip route add default via 10.0.1.1
  exec node "$0" dev --advertise kafka`;
/** It is another container at 10.0.0.3, and the gateway at 10.0.1.1. */
const CONTAINER = `
  nsenter -n -t $0 ip link set eth1 netns $$
  for ip in 10.0.0.3 10.0.1.1; do ip address add $ip/24 dev eth1; done
  ip link set eth1 up
  echo '10.0.0.2 kafka' > "$1/hosts"; mount --bind "$1/hosts" /etc/hosts
  exec node --input-type=module -e "$2"`;

const SERVICE = `
  import assert from 'node:assert';
  import { withMillrace } from '@millrace/client/kafka';
  import { Kafka } from 'kafkajs';
  assert.equal((await fetch('http://kafka:8080/v1/dev/links', { method: 'POST' })).status, 401);
  const fromGateway = new Kafka({ brokers: ['10.0.1.2:9092'], retry: { retries: 0 } }).admin();
  await assert.rejects(fromGateway.describeCluster(), /127.0.0.1:9092/);
  const queue = { retry: { backoffSeconds: [1] } };
  const kafka = withMillrace(new Kafka({ brokers: ['kafka:9092'] }), { queue });
  const [producer, consumer] = [kafka.producer(), kafka.consumer({ groupId: 'billing' })];
  await Promise.all([producer.connect(), consumer.connect()]);
  await producer.send({ topic: 'orders', messages: [{ value: '12' }] });
  await consumer.subscribe({ topics: ['orders'], fromBeginning: true });
  let attempts = 0;
  await consumer.run({ async eachMessage() {
    if (++attempts === 1) throw new Error('Not yet');
    process.exit();
  } });`;

(isAllowed ? describe : describe.skip)('millrace dev --advertise (needs namespaces)', () => {
  it('retries the record of a container, and stays at 127.0.0.1 for the host', async () => {
    const cwd = await mkdtemp(join(tmpdir(), 'millrace-dev-'));
    const dev = spawn('unshare', ['-n', 'sh', '-ec', DEV, COMMAND], { cwd, env: { PATH } });
    const closed = once(dev, 'close');
    let output = '';
    for (const stream of [dev.stdout, dev.stderr]) stream.on('data', (chunk) => (output += chunk));
    const printed = (part: string) =>
      eventually(
        () => output,
        (text) => text.includes(part),
        110,
      );
    try {
      expect(await printed("has the admin key's power")).toContain('on http://127.0.0.1:8080');
      const [, url, keyFile] = /MILLRACE_URL +(\S+)\n.*the key in (.*?),/.exec(output)!;
      const key = (await readFile(keyFile!, 'utf8')).trim();
      await promisify(execFile)(
        'unshare',
        ['-nm', 'sh', '-ec', CONTAINER, String(dev.pid), cwd, SERVICE],
        { env: { PATH, MILLRACE_URL: url, MILLRACE_API_KEY: key }, timeout: 60_000 },
      );
      expect(await printed('Not yet')).toContain('billing.orders, attempt 1');
    } finally {
      dev.kill();
      await closed;
      await rm(cwd, { recursive: true });
    }
  });
});
