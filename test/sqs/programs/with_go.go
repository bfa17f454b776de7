// Does what with_boto3.py does. The SDK checks the MD5 sum of each body.
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/sqs"
	"github.com/aws/aws-sdk-go-v2/service/sqs/types"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func credentials(context.Context) (aws.Credentials, error) {
	return aws.Credentials{AccessKeyID: os.Getenv("AWS_ACCESS_KEY_ID"), SecretAccessKey: os.Getenv("AWS_SECRET_ACCESS_KEY")}, nil
}

func main() {
	ctx := context.Background()
	client := sqs.New(sqs.Options{
		Region:       os.Getenv("AWS_REGION"),
		BaseEndpoint: new(os.Getenv("AWS_ENDPOINT_URL")),
		Credentials:  aws.CredentialsProviderFunc(credentials),
	})
	url := must(client.CreateQueue(ctx, &sqs.CreateQueueInput{QueueName: new("With_Go")})).QueueUrl
	receive := func(count int, names ...string) (messages []types.Message) {
		input := &sqs.ReceiveMessageInput{QueueUrl: url, MaxNumberOfMessages: 10, WaitTimeSeconds: 20, MessageAttributeNames: names}
		for len(messages) < count {
			messages = append(messages, must(client.ReceiveMessage(ctx, input)).Messages...)
		}
		return messages
	}

	sent := must(client.SendMessage(ctx, &sqs.SendMessageInput{
		QueueUrl:    url,
		MessageBody: new("caf\u00e9\r\n\U0001f600"),
		MessageAttributes: map[string]types.MessageAttributeValue{
			"shop.name": {DataType: new("String"), StringValue: new("Z\u00fcrich")},
			"Total":     {DataType: new("Number.cents"), StringValue: new("1250")},
			"seal":      {DataType: new("Binary"), BinaryValue: []byte{0, 255}},
		},
	}))
	fmt.Println("sent", *sent.MD5OfMessageBody, *sent.MD5OfMessageAttributes)
	part := receive(1, "shop.*")[0]
	fmt.Println("part", len(part.MessageAttributes), *part.MD5OfMessageAttributes)
	must(client.ChangeMessageVisibility(ctx, &sqs.ChangeMessageVisibilityInput{QueueUrl: url, ReceiptHandle: part.ReceiptHandle, VisibilityTimeout: 0}))
	whole := receive(1, "All")[0]
	fmt.Println("received", *whole.MD5OfBody, *whole.MD5OfMessageAttributes)
	fmt.Printf("seal %x\n", whole.MessageAttributes["seal"].BinaryValue)
	must(client.DeleteMessage(ctx, &sqs.DeleteMessageInput{QueueUrl: url, ReceiptHandle: whole.ReceiptHandle}))

	var entries []types.SendMessageBatchRequestEntry
	for n := range 10 {
		entries = append(entries, types.SendMessageBatchRequestEntry{Id: new(fmt.Sprint(n)), MessageBody: new(fmt.Sprint(n))})
	}
	entries[9].DelaySeconds = 901
	batch := must(client.SendMessageBatch(ctx, &sqs.SendMessageBatchInput{QueueUrl: url, Entries: entries}))
	fmt.Println("batch", len(batch.Successful), *batch.Failed[0].Id, *batch.Failed[0].Code)
	var handles []types.DeleteMessageBatchRequestEntry
	for _, message := range receive(9) {
		handles = append(handles, types.DeleteMessageBatchRequestEntry{Id: message.MessageId, ReceiptHandle: message.ReceiptHandle})
	}
	deleted := must(client.DeleteMessageBatch(ctx, &sqs.DeleteMessageBatchInput{QueueUrl: url, Entries: handles}))
	fmt.Println("deleted", len(deleted.Successful))

	must(client.SendMessage(ctx, &sqs.SendMessageInput{QueueUrl: url, MessageBody: new(strings.Repeat("<", 1<<20))}))
	fmt.Println("large", len(*receive(1)[0].Body))

	_, err := client.GetQueueUrl(ctx, &sqs.GetQueueUrlInput{QueueName: new("missing")})
	fmt.Println("missing", codeOf[*types.QueueDoesNotExist](err))
	_, err = client.CreateQueue(ctx, &sqs.CreateQueueInput{QueueName: new("With_Go"), Attributes: map[string]string{"DelaySeconds": "1"}})
	fmt.Println("exists", codeOf[*types.QueueNameExists](err))
}

// The code of an error that must have the type T.
func codeOf[T interface{ ErrorCode() string }](err error) string {
	var typed T
	if !errors.As(err, &typed) {
		panic(err)
	}
	return typed.ErrorCode()
}
