/** A webhook's request, rebuilt for somebody who asks what was sent. */
import * as s from '#lib/json/schema.js';

/** The request that carries an event to a webhook. Millrace does not keep those that it has sent. */
export const rebuiltRequestSchema = s.named('RebuiltRequestView', {
  rebuilt: s.confirmed(
    "It is rebuilt from the webhook's present settings, so an earlier attempt may have sent another one.",
  ),
  method: s.choice(['POST']),
  url: s.string(),
  headers: s.array(
    s.object({ name: s.string(), value: s.string() }),
    'A value is `[hidden]` if it may be secret, or if it differs between attempts.',
  ),
  body: s.string('Of a webhook with batches: a batch with only this event.'),
  bodyEncoding: s.choice(['utf8', 'base64']),
  bodyBytes: s.integer('The size of the whole body.'),
  bodyTruncated: s.boolean('Whether `body` has only its first 64 KiB.'),
});
export type RebuiltRequest = s.Infer<typeof rebuiltRequestSchema>;
