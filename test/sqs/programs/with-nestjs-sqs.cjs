/** A Nest application that sends twelve messages to the URL in its argument, and works them. */
const { Module } = require('@nestjs/common');
const { NestFactory } = require('@nestjs/core');
const { SqsMessageHandler, SqsModule, SqsService } = require('@ssut/nestjs-sqs');

class Worker {
  async handle(messages) {
    for (const { Body } of messages) process.stdout.write(`${JSON.parse(Body).job}\n`);
  }
}
class App {}

// Node has no syntax for decorators.
const handle = Object.getOwnPropertyDescriptor(Worker.prototype, 'handle');
SqsMessageHandler('jobs', true)(Worker.prototype, 'handle', handle);
const queue = { name: 'jobs', queueUrl: process.argv[2] };
const sqs = SqsModule.register({ consumers: [{ ...queue, batchSize: 10 }], producers: [queue] });
Module({ imports: [sqs], providers: [Worker] })(App);

const jobs = Array.from({ length: 12 }, (_, job) => ({ id: `job-${job}`, body: { job } }));
// A rejection ends this program, and so fails the test.
void NestFactory.createApplicationContext(App, { logger: ['error'] }).then((app) =>
  app.get(SqsService).send('jobs', jobs),
);
