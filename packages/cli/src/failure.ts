import { stringify, MillraceError } from '@millrace/client';

/** The exit codes of docs/reference/command-line.md. */
export const ExitCode = {
  done: 0,
  failed: 1,
  usage: 2,
  unavailable: 3,
  denied: 4,
  gap: 5,
  interrupted: 130,
  outputClosed: 141,
} as const;

/** Ends a command with a message and an exit code. */
export class Failure extends Error {
  constructor(
    readonly kind: Exclude<keyof typeof ExitCode, 'done'>,
    message: string,
  ) {
    super(message);
  }
}

/** The code of a system error, such as `ENOENT`, or of a Millrace error. */
export const codeOf = (error: unknown): string | undefined =>
  (error as { code?: string } | undefined)?.code;

/** Resolves to undefined if the request fails with this code. */
export const unless = <Result>(
  code: string,
  request: Promise<Result>,
): Promise<Result | undefined> =>
  request.catch((error: unknown) => {
    if (codeOf(error) !== code) throw error;
    return undefined;
  });

const KEY_HINT =
  "Set MILLRACE_API_KEY to a valid key. For a Millrace on this machine, you can run the command in Millrace's folder instead.";

function kindOf({ status, code, transient, problem }: MillraceError): Failure['kind'] {
  if (status === 401 || status === 403 || problem['reason'] === 'revoked') return 'denied';
  if (code === 'CLIENT.ARGUMENT_INVALID') return 'usage';
  return transient ? 'unavailable' : 'failed';
}

/** Explains anything that a command threw. */
export function failureOf(error: unknown): Failure {
  if (error instanceof Failure) return error;
  if (!(error instanceof MillraceError))
    return new Failure(
      codeOf(error) === 'EPIPE' ? 'outputClosed' : 'failed',
      (error as Error).message,
    );
  const lines = [`${error.message} (${error.code})`];
  const { errors, adoptable, topic } = error.problem;
  if (Array.isArray(errors)) lines.push(...errors.map((each) => `  ${stringify(each)}`));
  if (adoptable === true) lines.push(`Or run: millrace topics adopt ${String(topic)}`);
  if (/confirm with force/.test(error.message)) lines.push('The option for that is --force.');
  if (error.status === 401) lines.push(KEY_HINT);
  return new Failure(kindOf(error), lines.join('\n'));
}
