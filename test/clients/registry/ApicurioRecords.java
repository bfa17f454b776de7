import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.TextFormat;
import io.apicurio.registry.resolver.*;
import io.apicurio.registry.resolver.data.Record;
import io.apicurio.registry.serde.avro.AvroKafkaSerializer;
import io.apicurio.registry.serde.jsonschema.JsonSchemaKafkaSerializer;
import io.apicurio.registry.serde.protobuf.ProtobufKafkaSerializer;
import io.apicurio.registry.utils.protobuf.schema.FileDescriptorUtils;
import java.net.URI;
import java.net.http.*;
import java.nio.file.*;
import java.util.*;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericRecordBuilder;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.*;

/**
 * Writes records with Apicurio's serializers, 2.6 or 3.1: java ApicurioRecords.java BROKER REGISTRY
 * TOPIC VERSION. A resolver of our own registers their schemas through Confluent's API, and gives
 * that id as both the global id and the content id.
 */
@SuppressWarnings({"rawtypes", "unchecked"})
public class ApicurioRecords {
  static final ObjectMapper JSON = new ObjectMapper();
  static final byte[] JSON_SCHEMA = "{\"title\":\"Note\",\"type\":\"object\"}".getBytes();
  static String registry;

  static long register(String type, byte[] schema) throws Exception {
    var body = JSON.writeValueAsString(Map.of("schemaType", type, "schema", new String(schema)));
    var request =
        HttpRequest.newBuilder(URI.create(registry + "/subjects/apicurio." + type + "/versions"))
            .header("content-type", "application/vnd.schemaregistry.v1+json")
            .POST(HttpRequest.BodyPublishers.ofString(body));
    var response =
        HttpClient.newHttpClient().send(request.build(), HttpResponse.BodyHandlers.ofString());
    if (response.statusCode() != 200) throw new IllegalStateException(response.body());
    return JSON.readTree(response.body()).get("id").asLong();
  }

  public static class Resolver extends DefaultSchemaResolver {
    @Override
    public SchemaLookupResult resolveSchema(Record record) {
      var parser = getSchemaParser();
      ParsedSchema schema =
          parser.supportsExtractSchemaFromData()
              ? parser.getSchemaFromData(record)
              : new ParsedSchemaImpl()
                  .setRawSchema(JSON_SCHEMA)
                  .setParsedSchema(parser.parseSchema(JSON_SCHEMA, new HashMap<>()));
      try {
        long id = register(parser.artifactType(), schema.getRawSchema());
        return SchemaLookupResult.builder().parsedSchema(schema).globalId(id).contentId(id).build();
      } catch (Exception cause) {
        throw new IllegalStateException(cause);
      }
    }
  }

  public static void main(String[] args) throws Exception {
    registry = args[1];
    var topic = args[2];
    var schemas = Path.of(System.getProperty("schemas"));
    var address = new Schema.Parser().parse(schemas.resolve("address.avsc").toFile());
    var proto = Files.readString(schemas.resolve("shop/receipt.proto"));
    var file =
        FileDescriptorUtils.protoFileToFileDescriptor(proto, "receipt.proto", Optional.of("shop"));
    var voucher = DynamicMessage.newBuilder(file.findMessageTypeByName("Voucher"));
    TextFormat.merge("code: 'WINTER' cents: -9007199254740993", voucher);

    var values = new TreeMap<String, Object>();
    values.put("Avro", new GenericRecordBuilder(address).set("city", "K\u00f6ln").build());
    values.put("Protobuf", voucher.build());
    values.put("JSON", new TreeMap<>(Map.of("to", "Zo\u00eb")));
    var bytes = new ByteArraySerializer();
    try (var producer = new KafkaProducer<>(Map.of("bootstrap.servers", args[0]), bytes, bytes)) {
      for (var inHeaders : List.of(false, true)) {
        for (var format : values.keySet()) {
          var place = inHeaders ? "a header" : "the bytes";
          var name = "Apicurio %s: %s, the id in %s".formatted(args[3], format, place);
          var headers = new RecordHeaders();
          headers.add("case", name.getBytes());
          var parts = new HashMap<String, byte[]>();
          for (var part : List.of("key", "value")) {
            Serializer serializer =
                switch (format) {
                  case "Avro" -> new AvroKafkaSerializer<>();
                  case "JSON" -> new JsonSchemaKafkaSerializer<>();
                  default -> new ProtobufKafkaSerializer<>();
                };
            var settings = new HashMap<String, Object>();
            settings.put("apicurio.registry.url", registry + "/apis/registry/v" + args[3].charAt(0));
            settings.put("apicurio.registry.schema-resolver", Resolver.class);
            settings.put("apicurio.registry.headers.enabled", inHeaders);
            serializer.configure(settings, part.equals("key"));
            if (format.equals("Protobuf")) headers.add(part + "-message", "shop.Voucher".getBytes());
            parts.put(part, serializer.serialize(topic, headers, values.get(format)));
          }
          producer.send(new ProducerRecord<>(topic, 0, parts.get("key"), parts.get("value"), headers)).get();
        }
      }
    }
    // The client of Apicurio 3 leaves threads behind.
    System.exit(0);
  }
}
