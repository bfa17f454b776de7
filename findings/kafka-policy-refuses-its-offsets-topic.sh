#!/usr/bin/env bash
# Apache Kafka 4.3.1, with kafkajs 2.2.4 as the client. A CreateTopicPolicy forbids segment.bytes.
# Expected: it judges only the topics of clients. Seen: it also refuses the broker's own
# __consumer_offsets. Producing works, but no group finds a coordinator, and the client's error
# does not name the policy. Needs a JDK 17 and Maven, and the ports PORT and PORT + 1.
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
offsets.topic.replication.factor=1
create.topic.policy.class.name=Policy
PROPERTIES
cat > Policy.java <<'JAVA'
public class Policy implements org.apache.kafka.server.policy.CreateTopicPolicy {
  public void configure(java.util.Map<String, ?> properties) {}
  public void close() {}
  public void validate(RequestMetadata request) {
    if (!request.configs().containsKey("segment.bytes")) return;
    System.out.println("refused " + request.topic());
    throw new org.apache.kafka.common.errors.PolicyViolationException("No segment.bytes");
  }
}
JAVA
javac -proc:none -cp 'libs/*' Policy.java
jar cf libs/policy.jar Policy.class
java -cp 'libs/*' kafka.tools.StorageTool format -t finding -c server.properties > format.log 2>&1
java -Xmx512m -cp 'libs/*' kafka.Kafka server.properties > server.log 2>&1 &
cat > run.mjs <<'JS'
import { Kafka } from 'kafkajs';
const retry = { retries: 100, maxRetryTime: 1000 };
const kafka = new Kafka({ brokers: [process.argv[2]], logLevel: 0, retry });
const producer = kafka.producer();
await producer.connect();
await producer.send({ topic: 'orders', messages: [{ value: 'order' }] });
const admin = new Kafka({ brokers: [process.argv[2]], logLevel: 0, retry: { retries: 3 } }).admin();
await admin.connect();
console.log(await admin.describeGroups(['shop']).then(() => 'found', (error) => error.message));
process.exit(0);
JS
seen=$(NODE_NO_WARNINGS=1 timeout 180 node run.mjs "127.0.0.1:$port")
seen="$(grep -m1 '^refused' server.log); $seen"
echo "Apache Kafka 4.3.1: $seen"
[ "$seen" = 'refused __consumer_offsets; Failed to find group coordinator' ] || { echo 'This has changed.'; exit 1; }
