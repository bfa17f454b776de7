#!/usr/bin/env bash
# Spring Cloud AWS 4.1.0 (Maven) turns its own headers of a received message into message attributes
# when it sends that message on. With a listener's headers they exceed SQS's limit of ten, so
# SqsTemplate.send(queue, message) fails even for a message that came without attributes.
# Seen: the receipt handle and a system attribute come out of the header mapper as attributes.
set -euo pipefail
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
cd "$folder"
cat > pom.xml <<'XML'
<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>finding</groupId><artifactId>finding</artifactId><version>1</version>
  <dependencies><dependency>
    <groupId>io.awspring.cloud</groupId><artifactId>spring-cloud-aws-sqs</artifactId><version>4.1.0</version>
  </dependency></dependencies>
</project>
XML
mvn -q -B dependency:build-classpath -Dmdep.outputFile=classpath
cat > SendOn.java <<'JAVA'
import io.awspring.cloud.sqs.support.converter.SqsHeaderMapper;
import java.util.*;
import software.amazon.awssdk.services.sqs.model.Message;

public class SendOn {
  public static void main(String[] arguments) {
    var received = Message.builder().messageId(UUID.randomUUID().toString()).receiptHandle("handle")
        .attributesWithStrings(Map.of("ApproximateReceiveCount", "1")).body("hello").build();
    var mapper = new SqsHeaderMapper();
    var sent = mapper.fromHeaders(mapper.toHeaders(received));
    System.out.println(new TreeSet<>(sent.messageAttributes().keySet()));
  }
}
JAVA
seen=$(java -cp "$(cat classpath)" SendOn.java)
echo "Spring Cloud AWS 4.1.0: $seen"
[[ $seen == *Sqs_Msa_ApproximateReceiveCount*Sqs_ReceiptHandle* ]] || { echo 'This has changed.'; exit 1; }
