/**
 * Node reads all its root certificates at each start if NODE_EXTRA_CA_CERTS is set, as it is behind
 * many proxies. That triples the cost of a short program, and the tests start thousands. So only
 * the programs that download get the variable.
 */

/** Hides the variable from the programs that this process starts. */
export function setCertificatesAside() {
  const { env } = process;
  if (env.NODE_EXTRA_CA_CERTS) env.TEST_EXTRA_CA_CERTS = env.NODE_EXTRA_CA_CERTS;
  delete env.NODE_EXTRA_CA_CERTS;
}

/** The environment for a program that asks a registry. */
export const downloadEnvironment = () => ({
  NODE_EXTRA_CA_CERTS: process.env.TEST_EXTRA_CA_CERTS,
  ...process.env,
});
