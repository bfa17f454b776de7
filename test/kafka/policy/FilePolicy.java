import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.server.policy.AlterConfigPolicy;
import org.apache.kafka.server.policy.CreateTopicPolicy;

/**
 * A hosted Kafka's policy. It reads its rules from the file `policy.rules` at each request. A line
 * forbids a config, or with a number its higher values. `partitions` counts as a config. So does
 * `topics`, the place of a new topic among those with the same first word. A policy cannot
 * see that a request only validates, so this quota also counts the topics of `doctor`.
 */
public class FilePolicy implements CreateTopicPolicy, AlterConfigPolicy {
  private final Map<String, Integer> counts = new HashMap<>();
  private final Map<String, Integer> places = new HashMap<>();
  private Path file;

  public void configure(Map<String, ?> properties) {
    file = Path.of(properties.get("policy.rules").toString());
  }

  public void validate(CreateTopicPolicy.RequestMetadata request) {
    // Kafka also asks about its own topics, and sets segment.bytes on them.
    if (request.topic().startsWith("__")) return;
    var values = new HashMap<>(request.configs());
    int place = places.computeIfAbsent(
        request.topic(), topic -> counts.merge(topic.split("\\.")[0], 1, Integer::sum));
    values.put("topics", String.valueOf(place));
    values.put("partitions", String.valueOf(request.numPartitions()));
    check(values);
  }

  public void validate(AlterConfigPolicy.RequestMetadata request) {
    if (!request.resource().name().startsWith("__")) check(request.configs());
  }

  public void close() {}

  private void check(Map<String, String> values) {
    for (String line : rules()) {
      String[] rule = line.split(" ");
      String value = values.get(rule[0]);
      if (value != null && (rule.length == 1 || Long.parseLong(value) > Long.parseLong(rule[1])))
        throw new PolicyViolationException("Your plan does not allow this");
    }
  }

  private List<String> rules() {
    try {
      return Files.readAllLines(file);
    } catch (IOException error) {
      throw new UncheckedIOException(error);
    }
  }
}
