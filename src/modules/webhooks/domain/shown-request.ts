import { isUtf8 } from 'node:buffer';
import { StringDecoder } from 'node:string_decoder';

import type { RebuiltRequest } from '#model/deliveries/rebuilt-request.js';
import { HIDDEN_VALUE } from '#model/subscriptions/webhook-settings.js';

/** A request travels in a reply between modules. The event beside it has the whole payload. */
const SHOWN_BYTES = 64 * 1024;

/**
 * The headers whose values anybody may read who may read the event. All others are hidden, so a new
 * kind of credential is safe by default. A signature would let its reader replay the request.
 */
const OPEN =
  /^(?:webhook-id|content-type|user-agent|accept(?:-encoding)?|trace(?:parent|state)|ce-.*)$/;

/**
 * A request as users see it.
 * @param headers names and values in turn
 * @param hidden names of further headers to hide, in lower case
 */
export function showRequest(
  url: string,
  { headers, body }: { readonly headers: readonly string[]; readonly body: Buffer },
  hidden: readonly string[],
): RebuiltRequest {
  const shown: { name: string; value: string }[] = [];
  for (let index = 0; index < headers.length; index += 2) {
    const name = headers[index]!.toLowerCase();
    const isOpen = OPEN.test(name) && !hidden.includes(name);
    shown.push({ name, value: isOpen ? headers[index + 1]! : HIDDEN_VALUE });
  }
  const bodyEncoding = isUtf8(body) ? 'utf8' : 'base64';
  const start = body.subarray(0, SHOWN_BYTES);
  return {
    rebuilt: true,
    method: 'POST',
    url,
    headers: shown,
    // The decoder omits a character that is cut at the end.
    body: bodyEncoding === 'utf8' ? new StringDecoder().write(start) : start.toString('base64'),
    bodyEncoding,
    bodyBytes: body.length,
    bodyTruncated: start.length < body.length,
  };
}
