import type { ReactNode } from 'react';

/** A form that stays on its page when it is submitted. */
export function Form(props: { className: string; onSubmit: () => unknown; children: ReactNode }) {
  return (
    <form
      {...props}
      onSubmit={(event) => {
        event.preventDefault();
        props.onSubmit();
      }}
    />
  );
}
