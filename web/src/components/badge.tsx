import type { ReactNode } from 'react';

/** The meaning of a colour. The class `tone-…` sets the variables `--tone` and `--tone-soft`. */
export type Tone = 'neutral' | 'info' | 'good' | 'warn' | 'bad';

/** A status or a kind, in a word or two. */
export function Badge({ tone = 'neutral', children }: { tone?: Tone; children: ReactNode }) {
  return <span className={`badge tone-${tone}`}>{children}</span>;
}
