/** The two sources of tokens for OAUTHBEARER. */
import type { AwsCredentials } from '#lib/aws/machine-credentials.js';
import { messageOf } from '#lib/errors/message-of.js';
import { certificateAdvice } from '#lib/net/certificate-advice.js';
import {
  grantIn,
  tokenRequestOf,
  type ClientCredentials,
  type TokenGrant,
} from '#lib/oauth2/client-credentials.js';

const ISSUER_TIMEOUT_MS = 10_000;
/** As in AWS's own signers. */
const MSK_TOKEN_SECONDS = 900;

/** Asks the token endpoint. @throws Error with sentences that contain no secret */
export async function requestToken(client: ClientCredentials): Promise<TokenGrant> {
  let grant;
  try {
    const response = await fetch(client.tokenUrl, {
      method: 'POST',
      ...tokenRequestOf(client),
      redirect: 'manual',
      signal: AbortSignal.timeout(ISSUER_TIMEOUT_MS),
    });
    grant = grantIn(response.status, Buffer.from(await response.arrayBuffer()), client);
  } catch (error) {
    const cause = ((error as Error).cause ?? error) as { readonly code?: unknown };
    const code = String(cause.code);
    // The error about a host with several addresses has only a code.
    const reason = `KAFKA_OAUTH_TOKEN_URL cannot be reached (${messageOf(cause).trim() || code}).`;
    throw new Error(reason + certificateAdvice(code), { cause: error });
  }
  if ('error' in grant) throw new Error(`${grant.error} Check the KAFKA_OAUTH_ variables.`);
  return grant;
}

/**
 * A token for Amazon MSK: the URL of the action `kafka-cluster:Connect`, presigned with Signature
 * Version 4, in base64url. It ends no later than its credentials.
 */
export async function signMskToken(
  region: string,
  { expiration, ...credentials }: AwsCredentials,
  now = new Date(),
): Promise<TokenGrant> {
  const leftMs = (expiration?.getTime() ?? Infinity) - now.getTime();
  const seconds = Math.min(MSK_TOKEN_SECONDS, Math.floor(leftMs / 1_000));
  if (seconds < 1) throw new Error("The machine's AWS credentials have expired.");
  const { AwsV4Signer } = await import('aws4fetch');
  const { url } = await new AwsV4Signer({
    url: `https://kafka.${region}.amazonaws.com/?Action=kafka-cluster%3AConnect&X-Amz-Expires=${seconds}`,
    service: 'kafka-cluster',
    region,
    ...credentials,
    datetime: now.toISOString().replaceAll(/[:-]|\.\d{3}/g, ''),
    signQuery: true,
  }).sign();
  // Outside the signature, as in AWS's signers.
  url.searchParams.set('User-Agent', 'millrace');
  return { value: Buffer.from(url.href).toString('base64url'), lifetimeMs: seconds * 1_000 };
}
