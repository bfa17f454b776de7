/** The environment, the progress and the failures of both demos. */
const PROGRESS_EVERY_MS = 5_000;

/** A demo must not touch an installation that the user's variables or `.env` name. */
export const inherited = {
  ...Object.fromEntries(
    Object.entries(process.env).filter(([name]) => !/^(MILLRACE_|KAFKA_|DATABASE_URL$)/.test(name)),
  ),
  MILLRACE_IGNORE_ENV_FILE: 'true',
};

/** Awaits `work`, and meanwhile prints the line that `describe` returns every 5 s. */
export async function withProgress(describe, work) {
  const timer = setInterval(() => console.log(`   … ${describe()}`), PROGRESS_EVERY_MS);
  try {
    return await work;
  } finally {
    clearInterval(timer);
  }
}

/** Prints the reason of a failure as a sentence, and sets the exit code. */
export function reportFailure(error) {
  // fetch says only "fetch failed", and has the reason in its cause.
  const cause = error?.cause?.message || error?.cause?.code;
  const reason = `${error?.message ?? error}${cause ? ` (${cause})` : ''}`.trim();
  console.error(`The demo failed: ${reason}${reason.endsWith('.') ? '' : '.'}`);
  process.exitCode = 1;
}
