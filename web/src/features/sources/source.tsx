import type { Schemas } from '../../api/client';
import { Badge, CopyButton, type Tone } from '../../components';

/** A source with its health, and without its secrets. */
export type Source = Schemas['SourceView'];

/** The first part of the keys of all queries for sources. */
export const QUERY_KEY = 'sources';

/** The name of each provider. */
export const PROVIDERS: Record<Source['provider'], string> = {
  stripe: 'Stripe',
  github: 'GitHub',
  shopify: 'Shopify',
  slack: 'Slack',
  twilio: 'Twilio',
  paddle: 'Paddle',
  standard: 'Standard Webhooks or Svix',
  hmac: 'Another HMAC signature',
  token: 'A token, without a signature',
};

const TONES: Record<Source['health']['state'], Tone> = {
  waiting: 'neutral',
  healthy: 'good',
  failing: 'bad',
};

/** The state in one word. */
export function SourceBadge({ health: { state } }: Source) {
  return <Badge tone={TONES[state]}>{state}</Badge>;
}

/** The URL to give to the provider. */
export function SourceUrl({ id, url }: Source) {
  return (
    <>
      <code>{url}</code> <CopyButton text={url} label={`Copy the URL of ${id}`} />
    </>
  );
}
