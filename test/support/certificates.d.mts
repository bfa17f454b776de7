/** Hides NODE_EXTRA_CA_CERTS from the programs that this process starts; see certificates.mjs. */
export function setCertificatesAside(): void;

/** The environment for a program that asks a registry. */
export function downloadEnvironment(): NodeJS.ProcessEnv;
