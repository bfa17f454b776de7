import type { Tone } from '../../components';

/** `12.5%`. Only none is `0%`, and only all is `100%`. */
export function formatShare(share: number): string {
  if (share > 0 && share < 0.001) return '<0.1%';
  if (share < 1 && share > 0.999) return '>99.9%';
  return `${Math.round(share * 1000) / 10}%`;
}

/** The colour of a share of failed attempts. A few failures are normal. */
export function toneOfErrors(share: number): Tone {
  if (share >= 0.25) return 'bad';
  return share >= 0.02 ? 'warn' : 'neutral';
}
