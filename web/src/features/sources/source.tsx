import type { Schemas } from '../../api/client';
import { Chip, type Tone } from '../../components';
import { GuardedUrl } from '../session/needs-scope';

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
  meta: 'Meta (WhatsApp, Facebook, Instagram)',
  zoom: 'Zoom',
  bitbucket: 'Bitbucket',
  jira: 'Jira',
  trello: 'Trello',
  gitlab: 'GitLab',
  linear: 'Linear',
  square: 'Square',
  razorpay: 'Razorpay',
  hubspot: 'HubSpot',
  sendgrid: 'SendGrid',
  discord: 'Discord',
  line: 'LINE',
  standard: 'Standard Webhooks or Svix',
  hmac: 'Another HMAC signature',
  token: 'A token, without a signature',
};

const TONES: Record<Source['health']['state'], Tone> = {
  waiting: 'neutral',
  healthy: 'good',
  warning: 'warn',
  failing: 'bad',
};

/** The state in one word. */
export function SourceChip({ health: { state, message } }: Source) {
  return (
    <Chip tone={TONES[state]} title={message ?? undefined}>
      {state}
    </Chip>
  );
}

/** The URL to give to the provider. */
export function SourceUrl({ id, url }: Source) {
  return <GuardedUrl value={url} label={`Copy the URL of ${id}`} />;
}
