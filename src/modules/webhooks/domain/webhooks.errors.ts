import { errorClass } from '#lib/errors/millrace-error.js';

/** The text is no signing secret in the format of Standard Webhooks. */
export class SigningSecretInvalid extends errorClass('WEBHOOKS.SECRET_INVALID', 'invalid') {
  constructor() {
    super('A signing secret must be "whsec_" followed by 24 to 64 bytes in base64 with padding.');
  }
}

/** Why an attempt failed. No request returns these codes, so they have no class. */
export type AttemptCode =
  /**
   * In attempts and dead letters. The receiver speaks only HTTP/2. Or its response is not HTTP even
   * for a tolerant parser, has more than 64 KiB of headers, has endless interim responses, or
   * changes the protocol.
   * @remedy Fix the receiver; see [what it may do](docs/webhooks/troubleshooting.md).
   */
  | 'WEBHOOKS.ANSWER_INVALID'
  /**
   * In attempts and dead letters. The receiver answered a batch with 2xx, but Millrace cannot read
   * which events it rejected. The whole batch has failed.
   * @remedy Fix the [response](docs/webhooks/batching.md).
   */
  | 'WEBHOOKS.BATCH_ANSWER_INVALID'
  /**
   * In attempts and dead letters. The receiver listed the event in `batchItemFailures`.
   * @remedy Look for the reason in the receiver's log.
   */
  | 'WEBHOOKS.BATCH_ITEM_FAILED'
  /**
   * In attempts and dead letters. The webhook's [client
   * certificate](docs/webhooks/authentication.md) has expired, so nothing was sent.
   * @remedy Give it a new one. The events that wait then use that.
   */
  | 'WEBHOOKS.CERTIFICATE_EXPIRED'
  /**
   * In attempts and dead letters. The connection failed, or ended before the response was complete;
   * the message has the cause.
   * @remedy Check that the receiver is running and reachable.
   */
  | 'WEBHOOKS.CONNECTION_FAILED'
  /**
   * In attempts and dead letters. The receiver answered 410: it wants no more events.
   * @remedy If that was a mistake, resume the subscription.
   */
  | 'WEBHOOKS.GONE'
  /**
   * In attempts and dead letters. The host name has no address, or DNS did not respond within 3 s.
   * @remedy Correct the URL or the DNS.
   */
  | 'WEBHOOKS.NAME_UNRESOLVED'
  /**
   * In attempts and dead letters. The operator's egress proxy is unreachable, or refused the
   * connection; nothing was sent. The failure does not count towards disabling the endpoint.
   * @remedy The operator finds the reason in Millrace's log, and [repairs the proxy or its
   * rules](docs/webhooks/network.md).
   */
  | 'WEBHOOKS.PROXY_FAILED'
  /**
   * In attempts and dead letters. The receiver answered with a status other than 2xx. Millrace does
   * not follow redirects. `status` and `answer` show the response; for a redirect, the message has
   * its target.
   * @remedy Fix the receiver, or use the URL that it redirects to.
   */
  | 'WEBHOOKS.STATUS'
  /**
   * In attempts and dead letters. The receiver answered 2xx, but the response did not end within
   * `timeoutSeconds`.
   * @remedy Respond immediately, with a short body.
   */
  | 'WEBHOOKS.TIMEOUT_BODY'
  /**
   * In dead letters. The event waited behind an open circuit breaker until its topic was about to
   * delete it. The letter expires after one more retention, as a gap.
   * @remedy Repair the receiver, and retry the dead letters.
   */
  | 'WEBHOOKS.NOT_SENT'
  /**
   * In attempts and dead letters. No connection within 5 s, or within `timeoutSeconds` if that is
   * less.
   * @remedy Check that the receiver is reachable.
   */
  | 'WEBHOOKS.TIMEOUT_CONNECT'
  /**
   * In attempts and dead letters. The receiver did not respond within `timeoutSeconds`.
   * @remedy Respond first and process the event afterwards, or raise `timeoutSeconds`.
   */
  | 'WEBHOOKS.TIMEOUT_HEADERS'
  /**
   * In attempts and dead letters. TLS failed. Either the certificate is untrusted, expired or
   * issued for another name, or the receiver does not speak TLS, or it wants another client
   * certificate than it got.
   * @remedy Fix the certificate; for a private authority set
   * [`NODE_EXTRA_CA_CERTS`](docs/reference/settings.md). If the receiver wants one, give the
   * webhook a [client certificate](docs/webhooks/authentication.md), which can also name the
   * authority.
   */
  | 'WEBHOOKS.TLS_FAILED'
  /**
   * In attempts and dead letters. The [token endpoint](docs/webhooks/authentication.md) gave no
   * access token. It could not be reached, refused the client, or answered with something else.
   * @remedy Read the message. For `invalid_client`, check the id and the secret, and try the other
   * `authentication`.
   */
  | 'WEBHOOKS.TOKEN_FAILED';
