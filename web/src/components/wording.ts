import { createContext, type ReactNode } from 'react';

interface Words {
  /** Ends the window's title. */
  product?: string;
  /** An error in plain words, and its code if the reader has a use for it. */
  explain: (error: unknown) => { text: ReactNode; code?: string };
}

/** The words in which the console and the portal differ. */
export const Wording = createContext<Words>({
  explain: (error) => ({ text: error instanceof Error ? error.message : String(error) }),
});
