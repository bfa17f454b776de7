/** For a field of bytes that is empty. */
export const NOTHING = Buffer.alloc(0);
