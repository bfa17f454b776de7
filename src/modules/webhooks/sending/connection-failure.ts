import { errors } from 'undici';
import { errorCode } from '#lib/errors/error-code.js';
import { certificateAdvice } from '#lib/net/certificate-advice.js';
import { ProxyFailed } from '#lib/net/egress-proxy.js';
import { AddressForbidden } from '#lib/net/guarded-lookup.js';
import type { AttemptFault } from '#model/deliveries/delivery-shapes.js';
import { connectionLostText } from '../domain/batch-response.js';
import type { AttemptCode } from '../domain/webhooks.errors.js';

/** An attempt that ended without a complete response. */
export interface ConnectionFailure {
  /** `refused` means that another attempt would fail too. */
  readonly outcome: 'failed' | 'refused';
  readonly error: AttemptFault;
}

/** Codes of OpenSSL and Node for errors of certificates and the protocol. */
const tlsCode =
  /CERT|CRL|^ERR_(?:TLS|SSL)_|^UNABLE_TO_|^(?:EPROTO|HOSTNAME_MISMATCH|INVALID_CA|INVALID_PURPOSE|PATH_LENGTH_EXCEEDED)$/;

const TRUST_SETTINGS = 'clientCertificate.ca or, without that, NODE_EXTRA_CA_CERTS';

const nameCode = /^(?:ENOTFOUND|EAI_.*|ENODATA|ESERVFAIL)$/;

const isTimeout = (error: unknown): boolean => error instanceof errors.ConnectTimeoutError;

/** Whether the receiver, or a server on the way, closed or reset the connection. */
export const isLostConnection = (error: Error): boolean =>
  /^(?:ECONNRESET|EPIPE|ECONNABORTED|UND_ERR_SOCKET)$/.test(errorCode(error) ?? '');

/**
 * Whether the HTTP client could not parse what it received as the response to one request. After
 * such an error on a pooled connection, the request is repeated with a more tolerant client.
 */
export const isUnreadable = (error: Error): boolean =>
  error instanceof errors.HTTPParserError ||
  error instanceof errors.ResponseContentLengthMismatchError ||
  // An unexpected 100 has no error class of its own.
  (error instanceof errors.SocketError && error.message === 'bad response') ||
  // Errors of Node's parser.
  errorCode(error)?.startsWith('HPE_') === true;

const isInvalidResponse = (error: Error): boolean =>
  isUnreadable(error) ||
  error instanceof errors.HeadersOverflowError ||
  // A 101 has no error class of its own either.
  (error instanceof errors.SocketError && error.message === 'bad upgrade');

/**
 * With TLS, a receiver that speaks only HTTP/2 refuses HTTP/1.1 in the handshake. Without TLS, its
 * response begins with a SETTINGS frame (RFC 9113, section 3.4).
 */
function speaksOnlyHttp2(error: Error): boolean {
  const { rawPacket } = error as { readonly rawPacket?: Buffer };
  return (
    errorCode(error) === 'ERR_SSL_TLSV1_ALERT_NO_APPLICATION_PROTOCOL' ||
    rawPacket?.toString('hex', 3, 9) === '040000000000'
  );
}

const failed = (code: AttemptCode, message: string): ConnectionFailure => ({
  outcome: 'failed',
  error: { code, message },
});

const refused = ({ host }: AddressForbidden): ConnectionFailure => ({
  outcome: 'refused',
  error: {
    code: 'WEBHOOKS.ADDRESS_FORBIDDEN',
    message: `${host} is, or resolves to, an address that webhooks must not reach. To allow it, add its network to MILLRACE_WEBHOOK_ALLOW_CIDRS, or for a tenant's webhook to MILLRACE_WEBHOOK_TENANT_ALLOW_CIDRS.`,
  },
});

/** A TLS alert comes from the receiver, so an alert about a certificate means the client's. */
const describeTls = (cause: string): string => {
  if (/ALERT_(?:CERTIFICATE_REQUIRED|BAD_CERTIFICATE)$/.test(cause))
    return 'The receiver wants a client certificate that it trusts';
  if (/ALERT_(?:UNKNOWN_CA|CERTIFICATE_\w+|UNSUPPORTED_CERTIFICATE)$/.test(cause))
    return 'The receiver does not accept the client certificate';
  if (cause.endsWith('ALERT_HANDSHAKE_FAILURE'))
    return 'The receiver rejected TLS; perhaps it wants a client certificate that it trusts';
  if (cause === 'UNABLE_TO_VERIFY_LEAF_SIGNATURE')
    return 'No trusted authority issued the certificate; perhaps the receiver does not send the intermediate certificates';
  return 'TLS with the receiver failed';
};

/**
 * Translates an error of undici or Node into one for the subscription's owner. The result contains
 * the error's code but not its text, which may reveal internal addresses.
 */
export function connectionFailure(error: Error): ConnectionFailure {
  if (error instanceof AddressForbidden) return refused(error);
  if (error instanceof ProxyFailed)
    return failed('WEBHOOKS.PROXY_FAILED', `${error.message} The receiver is not at fault.`);
  const cause = errorCode(error) ?? error.name;
  if (isTimeout(error))
    return failed('WEBHOOKS.TIMEOUT_CONNECT', 'Connecting to the receiver took too long.');
  if (nameCode.test(cause))
    return failed(
      'WEBHOOKS.NAME_UNRESOLVED',
      `The receiver's host name could not be resolved (${cause}).`,
    );
  if (speaksOnlyHttp2(error))
    return failed(
      'WEBHOOKS.ANSWER_INVALID',
      `The receiver speaks only HTTP/2 (${cause}). Millrace sends webhooks with HTTP/1.1, so the receiver must allow that too.`,
    );
  if (tlsCode.test(cause))
    return failed(
      'WEBHOOKS.TLS_FAILED',
      `${describeTls(cause)} (${cause}).${certificateAdvice(cause, TRUST_SETTINGS)}`,
    );
  if (isInvalidResponse(error))
    return failed('WEBHOOKS.ANSWER_INVALID', `The response is not valid HTTP (${cause}).`);
  const what = isLostConnection(error) ? connectionLostText : 'The connection failed';
  return failed('WEBHOOKS.CONNECTION_FAILED', `${what} (${cause}).`);
}
