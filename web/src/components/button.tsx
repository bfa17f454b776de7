import type { ComponentProps } from 'react';

interface ButtonProps extends ComponentProps<'button'> {
  variant?: 'primary' | 'danger' | 'quiet';
  /** Ignores clicks while the action runs. Unlike `disabled`, it keeps the focus. */
  busy?: boolean;
}

/** A button. It submits a form only with `type="submit"`. */
export function Button({ variant, busy, onClick, className, ...rest }: ButtonProps) {
  return (
    <button
      type="button"
      className={['button', variant, className].filter(Boolean).join(' ')}
      aria-disabled={busy || undefined}
      onClick={busy ? (event) => event.preventDefault() : onClick}
      {...rest}
    />
  );
}
