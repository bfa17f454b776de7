/** Works the queue at the URL in its argument. The message "fails" fails once. */
const { Consumer } = require('sqs-consumer');

Consumer.create({
  queueUrl: process.argv[2],
  batchSize: 10,
  messageSystemAttributeNames: ['ApproximateReceiveCount'],
  // Longer than the test, so only the consumer's change of the visibility brings a message back.
  visibilityTimeout: 3600,
  terminateVisibilityTimeout: true,
  async handleMessage(message) {
    const line = `${message.Body} ${message.Attributes.ApproximateReceiveCount}`;
    if (line === 'fails 1') throw new Error('The first attempt fails.');
    process.stdout.write(`${line}\n`);
    return message;
  },
})
  .on('error', (error) => process.stdout.write(`${error}\n`))
  .start();
