import type { ComponentProps } from 'react';
import { classes } from '../lib/classes';
import { Icon, type IconName } from './icon';

interface ButtonProps extends ComponentProps<'button'> {
  variant?: 'primary' | 'danger' | 'quiet';
  /** Without children, the button needs an `aria-label`. */
  icon?: IconName;
  small?: boolean;
  /**
   * Ignores clicks while the action runs. Unlike `disabled`, it keeps the focus. Even if false, it
   * ignores the second half of a double click, which can come after a fast response.
   */
  busy?: boolean;
}

/** A button. It submits a form only with `type="submit"`. */
export function Button(props: ButtonProps) {
  const { variant, icon, small, busy, onClick, className, children, ...rest } = props;
  return (
    <button
      type="button"
      className={classes('button', variant, small && 'small', !children && 'square', className)}
      aria-disabled={busy || undefined}
      onClick={(event) =>
        busy || (busy === false && event.detail > 1) ? event.preventDefault() : onClick?.(event)
      }
      {...rest}
    >
      {icon && <Icon name={icon} />}
      {children}
    </button>
  );
}
