import { useState } from 'react';

/** The texts of a short form. Spread `field(name)` on a control. */
export function useDraft<Draft extends Record<keyof Draft, string>>(
  initial: Draft,
  onEdit?: () => void,
) {
  const [draft, setDraft] = useState(initial);
  const field = (name: keyof Draft) => ({
    value: draft[name] as string,
    onChange: (value: string) => {
      setDraft({ ...draft, [name]: value });
      onEdit?.();
    },
  });
  return { draft, field };
}
