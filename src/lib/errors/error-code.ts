/** The `code` of a Node or driver error (`ENOENT`, `57P01`), if it has one. */
export const errorCode = (error: unknown): string | undefined =>
  typeof error === 'object' && error !== null && 'code' in error && typeof error.code === 'string'
    ? error.code
    : undefined;

/** For `catch`: turns errors with these codes into undefined, and throws the others. */
export const expecting =
  (...codes: readonly string[]) =>
  (error: unknown): undefined => {
    if (!codes.includes(errorCode(error) ?? '')) throw error;
  };
