import { within } from '#lib/async/wait.js';
import { errorClass } from '#lib/errors/millrace-error.js';

/** The secrets that sign requests to AWS. */
export interface AwsCredentials {
  readonly accessKeyId: string;
  readonly secretAccessKey: string;
  readonly sessionToken?: string;
  /** The end of temporary credentials. */
  readonly expiration?: Date;
}

/**
 * Millrace should use its machine's role, and found no credentials. A subscription or job shows
 * this as its last failure.
 * @remedy Give the machine [a role](docs/batches/s3.md). In a container on EC2, the instance
 * metadata needs a hop limit of 2.
 * @privateRemarks The message names only the kind of the cause, because a tenant may read it.
 */
export class RoleUnavailable extends errorClass('AWS.ROLE_UNAVAILABLE', 'unavailable') {
  constructor(reason: string, options?: ErrorOptions) {
    super(
      `Millrace got no AWS credentials for its machine (${reason}). Give the machine, task or pod a role, or set AWS's variables in the environment; .env cannot set them.`,
      {},
      options,
    );
  }
}

const TIMEOUT_MS = 15_000;

type Provider = () => Promise<AwsCredentials>;

/** AWS's library is large, so it loads at the first use. */
async function defaultChain(): Promise<Provider> {
  const { defaultProvider } = await import('@aws-sdk/credential-provider-node');
  return defaultProvider();
}

/**
 * The credentials of this machine, found as by every AWS SDK: environment, profile, web identity,
 * container, instance metadata. AWS's library keeps them, and renews them before they expire.
 */
export class MachineCredentials {
  private provider: Promise<Provider> | undefined;

  /** @param timeoutMs how long a search may take */
  constructor(private readonly timeoutMs = TIMEOUT_MS) {}

  /** Call it for each signature. @throws RoleUnavailable */
  async get(): Promise<AwsCredentials> {
    const provider = (this.provider ??= defaultChain());
    try {
      const found = provider.then((provide) => provide());
      const { accessKeyId, secretAccessKey, sessionToken, expiration } = await within(
        this.timeoutMs,
        found,
        () => {
          // The library lets later callers wait for the same request, and that has no time limit.
          if (this.provider === provider) this.provider = undefined;
          return new RoleUnavailable('no answer');
        },
      );
      return { accessKeyId, secretAccessKey, sessionToken, expiration };
    } catch (cause) {
      if (cause instanceof RoleUnavailable) throw cause;
      throw new RoleUnavailable(reasonOf(cause), { cause });
    }
  }
}

function reasonOf(cause: unknown): string {
  const { code, name } = cause as { code?: unknown; name?: unknown };
  if (name === 'CredentialsProviderError') return 'no source has any';
  const reason = String(code ?? name);
  return /^\w{1,64}$/.test(reason) ? reason : 'unknown error';
}
