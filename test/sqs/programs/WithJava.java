import java.util.*;
import java.util.stream.IntStream;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.services.sqs.SqsClient;
import software.amazon.awssdk.services.sqs.model.*;

/** Does what with_boto3.py does. The SDK checks the MD5 sums of bodies and of attributes. */
public class WithJava {
  static final SqsClient sqs = SqsClient.create();
  static final String url = sqs.createQueue(r -> r.queueName("With_Java")).queueUrl();

  static List<Message> receive(int count, String... names) {
    var request = ReceiveMessageRequest.builder()
        .queueUrl(url).maxNumberOfMessages(10).waitTimeSeconds(20).messageAttributeNames(names).build();
    var messages = new ArrayList<Message>();
    while (messages.size() < count) messages.addAll(sqs.receiveMessage(request).messages());
    return messages;
  }

  static MessageAttributeValue.Builder typed(String type) {
    return MessageAttributeValue.builder().dataType(type);
  }

  static void print(Object... words) {
    System.out.println(String.join(" ", Arrays.stream(words).map(String::valueOf).toList()));
  }

  public static void main(String[] args) {
    var attributes = Map.of(
        "shop.name", typed("String").stringValue("Z\u00fcrich").build(),
        "Total", typed("Number.cents").stringValue("1250").build(),
        "seal", typed("Binary").binaryValue(SdkBytes.fromByteArray(new byte[] {0, -1})).build());
    var sent = sqs.sendMessage(
        r -> r.queueUrl(url).messageBody("caf\u00e9\r\n\ud83d\ude00").messageAttributes(attributes));
    print("sent", sent.md5OfMessageBody(), sent.md5OfMessageAttributes());
    var part = receive(1, "shop.*").get(0);
    print("part", part.messageAttributes().size(), part.md5OfMessageAttributes());
    sqs.changeMessageVisibility(r -> r.queueUrl(url).receiptHandle(part.receiptHandle()).visibilityTimeout(0));
    var whole = receive(1, "All").get(0);
    print("received", whole.md5OfBody(), whole.md5OfMessageAttributes());
    print("seal", HexFormat.of().formatHex(whole.messageAttributes().get("seal").binaryValue().asByteArray()));
    sqs.deleteMessage(r -> r.queueUrl(url).receiptHandle(whole.receiptHandle()));

    var entries = IntStream.range(0, 10)
        .mapToObj(n -> SendMessageBatchRequestEntry.builder()
            .id("" + n).messageBody("" + n).messageAttributes(attributes).delaySeconds(n == 9 ? 901 : 0).build())
        .toList();
    var batch = sqs.sendMessageBatch(r -> r.queueUrl(url).entries(entries));
    print("batch", batch.successful().size(), batch.failed().get(0).id(), batch.failed().get(0).code());
    var handles = receive(9).stream()
        .map(m -> DeleteMessageBatchRequestEntry.builder().id(m.messageId()).receiptHandle(m.receiptHandle()).build())
        .toList();
    print("deleted", sqs.deleteMessageBatch(r -> r.queueUrl(url).entries(handles)).successful().size());

    sqs.sendMessage(r -> r.queueUrl(url).messageBody("<".repeat(1 << 20)));
    print("large", receive(1).get(0).body().length());

    try {
      sqs.getQueueUrl(r -> r.queueName("missing"));
    } catch (QueueDoesNotExistException error) {
      print("missing", error.awsErrorDetails().errorCode());
    }
    try {
      sqs.createQueue(r -> r.queueName("With_Java").attributes(Map.of(QueueAttributeName.DELAY_SECONDS, "1")));
    } catch (QueueNameExistsException error) {
      print("exists", error.awsErrorDetails().errorCode());
    }
  }
}
