import { errorCode } from '#lib/errors/error-code.js';
import { messageOf } from '#lib/errors/message-of.js';
import { certificateAdvice } from '#lib/net/certificate-advice.js';

const WANTS_TLS = /no encryption|SSL (?:connection is )?required/;

/** Why a connection has failed for good, and the cure. It continues "Postgres at …". */
export function explainRejection(error: unknown, databaseUrl: string): string {
  const [code, reason] = [errorCode(error) ?? '', messageOf(error)];
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID')
    return `has a certificate for another host: ${reason}. Use a host name of the certificate in DATABASE_URL, or see "TLS" in docs/operations/postgres.md.`;
  const advice = certificateAdvice(code, 'sslrootcert=/path/to/ca.pem in DATABASE_URL');
  if (advice !== '') {
    const file = new URL(databaseUrl).searchParams.get('sslrootcert');
    const cure = file ? ` ${file} lacks its authority, or is not in PEM.` : advice;
    return `has an untrusted certificate: ${reason}.${cure}`;
  }
  const cure = WANTS_TLS.test(reason) ? ' Add sslmode=verify-full if the server needs TLS.' : '';
  return `rejected the connection: ${reason}. Check DATABASE_URL.${cure}`;
}
