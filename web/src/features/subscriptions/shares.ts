import type { Tone } from '../../components';

/** The colour of a share of failed attempts. A few failures are normal. */
export function toneOfErrors(share: number): Tone {
  if (share >= 0.25) return 'bad';
  return share >= 0.02 ? 'warn' : 'neutral';
}
