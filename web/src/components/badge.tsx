import type { ReactNode } from 'react';

/** The meaning of a colour. The class `tone-…` sets the variables `--tone` and `--tone-soft`. */
export type Tone = 'neutral' | 'info' | 'good' | 'warn' | 'bad';

interface Props {
  tone?: Tone;
  /** A sentence that explains the word. */
  title?: string;
  children: ReactNode;
}

/** A kind or a label, in a word or two. */
export function Badge({ tone = 'neutral', ...span }: Props) {
  return <span className={`badge tone-${tone}`} {...span} />;
}

/** A status, in a word or two. */
export function Chip({ tone = 'neutral', title, children }: Props) {
  return (
    <span className={`badge chip tone-${tone}`} title={title}>
      <span>{children}</span>
    </span>
  );
}
