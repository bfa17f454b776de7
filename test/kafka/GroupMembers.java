import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** Members of the newer types of groups, in one JVM. Arguments: the brokers and a topic. */
public class GroupMembers {
  static final Duration POLL = Duration.ofSeconds(1);
  static final ByteArrayDeserializer BYTES = new ByteArrayDeserializer();

  public static void main(String[] args) throws Exception {
    String brokers = args[0], topic = args[1];
    try (var admin = Admin.create(Map.<String, Object>of("bootstrap.servers", brokers))) {
      var group = new ConfigResource(ConfigResource.Type.GROUP, "jobs");
      var earliest = new ConfigEntry("share.auto.offset.reset", "earliest");
      var change = new AlterConfigOp(earliest, AlterConfigOp.OpType.SET);
      admin.incrementalAlterConfigs(Map.of(group, List.of(change))).all().get();
    }
    new Thread(() -> consume(brokers, topic)).start();
    for (var client : List.of("worker-a", "worker-b"))
      new Thread(() -> share(brokers, topic, client)).start();
  }

  /** Reads everything, and commits only the first record. */
  static void consume(String brokers, String topic) {
    Map<String, Object> config = Map.of(
        "bootstrap.servers", brokers, "group.id", "modern", "client.id", "reader",
        "group.protocol", "consumer", "group.instance.id", "reader-1",
        "auto.offset.reset", "earliest", "enable.auto.commit", false, "max.poll.records", 1);
    var consumer = new KafkaConsumer<>(config, BYTES, BYTES);
    consumer.subscribe(List.of(topic));
    while (true)
      for (var record : consumer.poll(POLL)) if (record.offset() == 0) consumer.commitSync();
  }

  /** Finishes all records except the second, whose lock it renews. */
  static void share(String brokers, String topic, String client) {
    Map<String, Object> config = Map.of(
        "bootstrap.servers", brokers, "group.id", "jobs", "client.id", client,
        "share.acknowledgement.mode", "explicit");
    var consumer = new KafkaShareConsumer<>(config, BYTES, BYTES);
    consumer.subscribe(List.of(topic));
    while (true) {
      for (var record : consumer.poll(POLL))
        consumer.acknowledge(
            record, record.offset() == 1 ? AcknowledgeType.RENEW : AcknowledgeType.ACCEPT);
      consumer.commitSync();
      LockSupport.parkNanos(POLL.toNanos());
    }
  }
}
