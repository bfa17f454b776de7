/** The record headers of public messages, as /asyncapi.json shows them. Each value is text. */
import { headerNames } from '#kafka/transport/wire/headers.js';
import { toErrorOnWire } from '#kafka/transport/wire/wire-error.js';
import { KeyMissing } from '#kits/auth/auth.errors.js';
import * as s from '#lib/json/schema.js';

const digits = (description: string) => s.optional(s.string({ pattern: '^\\d+$', description }));

const replyFields = {
  [headerNames.correlationId]: s.string('That of the command.'),
  [headerNames.disposed]: s.string('Always `true`: no further reply follows.'),
};

/** The schemas of each kind of message's headers, by their names in the document. */
export const headerSchemas = {
  CommandHeaders: s.object({
    [headerNames.authorization]: s.string('`Bearer` and an API key.'),
    [headerNames.replyTopic]: s.optional(
      s.string(
        "An existing topic for the reply: the command's topic and `.reply`, or Millrace's prefix, `reply.` and any name.",
      ),
    ),
    [headerNames.correlationId]: s.optional(
      s.string(
        `Any unique text; the reply repeats it. Set both this and \`${headerNames.replyTopic}\`, or neither for no reply. With only one, the command is not executed.`,
      ),
    ),
    [headerNames.replyPartition]: digits('The partition for the reply. Default: any.'),
    [headerNames.deadline]: digits(
      'Unix milliseconds, after which the command is not started. Default: 30 s after Kafka stored it, or an hour for publishing or scheduling events without a reply topic.',
    ),
  }),
  ReplyHeaders: s.object(replyFields),
  FailureHeaders: s.object({
    ...replyFields,
    [headerNames.error]: s.string('JSON of the schema `CommandError`.'),
  }),
  EventHeaders: s.object({
    [headerNames.messageId]: s.string('Unique. An event that arrives twice has the same id.'),
  }),
};

/** The JSON in the error header of a reply. */
export const commandErrorSchema = s.named('CommandError', {
  code: s.string('Stable, and the same as over REST. docs/reference/errors.md explains each.'),
  kind: s.string('The category. After `timeout`, `unavailable` or `overloaded`, try again.'),
  message: s.string('For people; it may change.'),
  details: s.anyObject(),
});

const correlationId = '5f0c1c0e-8a52-4a7e-9d0b-3c1f6e2b7a41';
const reply = { [headerNames.correlationId]: correlationId, [headerNames.disposed]: 'true' };
const error = toErrorOnWire(new KeyMissing());

/** An example for each of `headerSchemas`. */
export const headerExamples = (replyTopic: string) => ({
  CommandHeaders: {
    [headerNames.authorization]: 'Bearer mr_…',
    [headerNames.replyTopic]: replyTopic,
    [headerNames.correlationId]: correlationId,
  },
  ReplyHeaders: reply,
  FailureHeaders: { ...reply, [headerNames.error]: JSON.stringify(error) },
  EventHeaders: { [headerNames.messageId]: '0b6f3d52-7c1e-4f0a-b8d4-92a5e1c7f630' },
});
