import { Link, useMatch, useParams } from '@tanstack/react-router';
import { useEffect } from 'react';
import { useParam } from '../../hooks/use-param';
import { useSession } from '../session/session';
import { partsOf, type About, type Mention } from './labels';

interface Owners {
  topic?: string;
  subscription?: string;
}

function Control({ label, owner, name }: Mention & { name: string }) {
  const { can, tenant } = useSession();
  if (!can('manage') || (owner === 'topic' && tenant)) return `“${label}”`;
  const page =
    owner === 'topic'
      ? ({ to: '/topics/$topic/settings', params: { topic: name } } as const)
      : ({ to: '/subscriptions/$id/edit', params: { id: name } } as const);
  return (
    <Link
      {...page}
      search={{ setting: label.split(':')[0] }}
      resetScroll={false}
      className="in-text"
    >
      “{label}”
    </Link>
  );
}

/**
 * A message of the server, whose settings have their labels and link to their controls. By default,
 * they are those of the page's topic or subscription.
 */
export function Message({ text, kind, ...given }: Owners & { text: string; kind?: About }) {
  const { topic } = useParams({ strict: false });
  const page = useMatch({ from: '/app/subscriptions/$id', shouldThrow: false });
  const owners = {
    topic: given.topic ?? topic,
    subscription: given.subscription ?? page?.params.id,
  };
  const about = owners.subscription ? 'any' : owners.topic ? 'topic' : undefined;
  return partsOf(text, kind ?? about).map((part, at) => {
    if (typeof part === 'string') return part;
    const name = part.owner && owners[part.owner];
    return name ? <Control key={at} {...part} name={name} /> : `“${part.label}”`;
  });
}

/** Focuses the control that a `Message` has linked to. */
export function useLinkedControl(): void {
  const [setting] = useParam('setting');
  useEffect(() => {
    if (!setting) return;
    const fields = document.querySelectorAll('form :is(.field, .checkbox, fieldset)');
    const field = [...fields].find(({ textContent }) => textContent.startsWith(setting));
    field?.closest('details')?.setAttribute('open', '');
    field?.querySelector<HTMLElement>('input, textarea, button')?.focus();
    field?.scrollIntoView({ block: 'center' });
  }, [setting]);
}
