import { NamedError } from '../named-error.js';

/**
 * A client failed to authenticate. The broker sends the message to the client, so it must not
 * reveal whether a user exists, or any secret.
 */
export class AuthenticationFailed extends NamedError {
  constructor(why: string) {
    super(`Authentication failed: ${why}`);
  }
}

/** Too many clients log in at the same time. They can try again. */
export class TooManyLogins extends NamedError {}

/** A client sent a request that requires authentication. */
export class NotAuthenticated extends NamedError {}

/** A user's entry is invalid. The message contains its position, never its content. */
export class MalformedCredentials extends NamedError {
  /** @param where such as `line 3` */
  constructor(where: string, why: string) {
    super(`${where}: ${why}`);
  }
}

/** A users file is unreadable or invalid: `cause` is the system's error or MalformedCredentials. */
export class UnusableUsersFile extends NamedError {
  constructor(file: string, cause: unknown) {
    super(`users file ${file}: ${cause instanceof Error ? cause.message : String(cause)}`, {
      cause,
    });
  }
}

/** The broker's certificate, its key or the client CA is not valid PEM, or they do not match. */
export class UnusableCertificate extends NamedError {}

/** A client failed the TLS handshake. */
export class TlsHandshakeFailed extends NamedError {}
