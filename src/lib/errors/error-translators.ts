/** Converts a library's error into a MillraceError. Returns other errors unchanged. */
export type ErrorTranslator = (error: unknown) => unknown;

const translators = new Set<ErrorTranslator>();

/**
 * Adds a translator, so that common code need not import the libraries that throw errors. Adding
 * the same function again has no effect.
 * @returns a function that removes the translator
 */
export function registerErrorTranslator(translator: ErrorTranslator): () => void {
  translators.add(translator);
  return () => {
    translators.delete(translator);
  };
}

/** Converts an error with the first translator that recognises it. */
export function translateError(error: unknown): unknown {
  for (const translator of translators) {
    const translated = translator(error);
    if (translated !== error) return translated;
  }
  return error;
}
