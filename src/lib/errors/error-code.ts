/** The `code` of a Node or driver error (`ENOENT`, `57P01`), if it has one. */
export const errorCode = (error: unknown): string | undefined =>
  typeof error === 'object' && error !== null && 'code' in error && typeof error.code === 'string'
    ? error.code
    : undefined;

/** For `catch`: turns errors with these codes or classes into undefined, and throws the others. */
export const expecting =
  (...expected: readonly (string | (abstract new (...parts: never) => Error))[]) =>
  (error: unknown): undefined => {
    const fits = expected.some((each) =>
      typeof each === 'string' ? each === errorCode(error) : error instanceof each,
    );
    if (!fits) throw error;
  };
