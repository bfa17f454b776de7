#!/usr/bin/env bash
# kafkajs 2.2.4 on Apache Kafka 4.3.1. A group has committed offset 1, and the records before 3 are
# deleted. Its consumer, with fromBeginning, goes on at 3 and has not finished that record yet.
# Expected: the group's commit is still 1, or is 3. Seen: it is -2, the protocol's code for "the
# earliest", which Kafka stores like any offset. So a tool that computes lag sees no valid commit.
# Needs Java 17 and Maven, and the ports PORT and PORT + 1.
set -euo pipefail
port=${PORT:-19792}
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
offsets.topic.replication.factor=1
offsets.topic.num.partitions=1
group.initial.rebalance.delay.ms=0
PROPERTIES
java -cp 'libs/*' kafka.tools.StorageTool format -t finding -c server.properties > format.log 2>&1
java -Xmx512m -cp 'libs/*' kafka.Kafka server.properties > server.log 2>&1 &
cat > run.mjs <<'JS'
import { Kafka } from 'kafkajs';
const retry = { retries: 100, maxRetryTime: 1000 };
const kafka = new Kafka({ brokers: [process.argv[2]], logLevel: 0, retry });
const [topic, groupId] = ['orders', 'shipping'];
const [admin, producer] = [kafka.admin(), kafka.producer()];
const consumer = kafka.consumer({ groupId, retry });
for (const client of [admin, producer, consumer]) await client.connect();
await producer.send({ topic, messages: [0, 1, 2, 3].map((number) => ({ value: `order ${number}` })) });
await admin.setOffsets({ groupId, topic, partitions: [{ partition: 0, offset: '1' }] });
await admin.deleteTopicRecords({ topic, partitions: [{ partition: 0, offset: '3' }] });
await consumer.subscribe({ topic, fromBeginning: true });
await consumer.run({
  async eachMessage({ message }) {
    const [{ partitions }] = await admin.fetchOffsets({ groupId, topics: [topic] });
    console.log(`handling ${message.offset}, committed ${partitions[0].offset}`);
    process.exit(0);
  },
});
JS
seen=$(NODE_NO_WARNINGS=1 timeout 180 node run.mjs "127.0.0.1:$port")
echo "kafkajs 2.2.4 after its offset has expired: $seen"
[ "$seen" = 'handling 3, committed -2' ] || { echo 'This has changed.'; exit 1; }
