#!/usr/bin/env bash
# Apache Kafka 4.3.1, with kafkajs 2.2.4 as the client. A producer writes three records that are
# three, two and one hours old, each in its own transaction. They get the offsets 0, 2 and 4.
# Expected: a search for the last record's time returns 4. Seen: it returns 1, the first commit
# marker, which has the broker's time. Without transactions it finds the last record, at 2.
# Needs Java 17 and Maven, and the ports PORT and PORT + 1.
set -euo pipefail
port=${PORT:-19692}
folder=$(mktemp -d)
trap 'jobs -p | xargs -r kill; wait; rm -rf "$folder"' EXIT
cd "$folder"
npm install --silent --no-audit --no-fund --prefix . kafkajs@2.2.4
cat > pom.xml <<'XML'
<project><modelVersion>4.0.0</modelVersion><groupId>local</groupId><artifactId>finding</artifactId><version>1</version>
<dependencies><dependency><groupId>org.apache.kafka</groupId><artifactId>kafka_2.13</artifactId><version>4.3.1</version></dependency></dependencies></project>
XML
mvn -B -q dependency:copy-dependencies -DoutputDirectory=libs >&2
cat > server.properties <<PROPERTIES
process.roles=broker,controller
node.id=1
controller.quorum.voters=1@127.0.0.1:$((port + 1))
listeners=PLAINTEXT://127.0.0.1:$port,CONTROLLER://127.0.0.1:$((port + 1))
controller.listener.names=CONTROLLER
log.dirs=$folder/data
transaction.state.log.replication.factor=1
transaction.state.log.num.partitions=1
transaction.state.log.min.isr=1
PROPERTIES
java -cp 'libs/*' kafka.tools.StorageTool format -t finding -c server.properties > format.log 2>&1
java -Xmx512m -cp 'libs/*' kafka.Kafka server.properties > server.log 2>&1 &
cat > run.mjs <<'JS'
import { Kafka } from 'kafkajs';
const retry = { retries: 100, maxRetryTime: 1000 };
const kafka = new Kafka({ brokers: [process.argv[2]], logLevel: 0, retry });
const admin = kafka.admin();
const plain = kafka.producer();
const transactional = kafka.producer({ transactionalId: 'finding', idempotent: true, retry });
for (const client of [admin, plain, transactional]) await client.connect();
const times = [3, 2, 1].map((hours) => Date.now() - hours * 3_600_000);
for (const time of times) {
  const messages = [{ value: 'order', timestamp: String(time) }];
  await plain.send({ topic: 'plain', messages });
  const transaction = await transactional.transaction();
  await transaction.send({ topic: 'transactional', messages });
  await transaction.commit();
}
const search = async (topic) => (await admin.fetchTopicOffsetsByTimestamp(topic, times[2]))[0].offset;
console.log(`plain ${await search('plain')}, transactional ${await search('transactional')}`);
process.exit(0);
JS
seen=$(NODE_NO_WARNINGS=1 timeout 180 node run.mjs "127.0.0.1:$port")
echo "Apache Kafka 4.3.1 returns the offsets: $seen"
[ "$seen" = 'plain 2, transactional 1' ] || { echo 'This has changed.'; exit 1; }
