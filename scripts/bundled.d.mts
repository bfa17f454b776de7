/** See bundled.mjs. */
export function bundlePath(): string | undefined;
