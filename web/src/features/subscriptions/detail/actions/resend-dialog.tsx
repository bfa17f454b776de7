import { useState } from 'react';
import { api, type Schemas } from '../../../../api/client';
import { Confirm, DateTimeField, Notice, SelectField, type Closable } from '../../../../components';
import { fromLocalInput, plural, toLocalInput } from '../../../../lib/format';
import { useSubscription } from '../use-subscription';
import { usePreview } from './use-preview';

type Preview = Schemas['ResendPreviewView'];
type Draft = Record<'from' | 'to', string> & { topic?: string };

/** The start of a day in the browser's time zone, as the value of a field. */
function midnight(daysAgo: number): string {
  const now = new Date();
  const start = new Date(now.getFullYear(), now.getMonth(), now.getDate() - daysAgo);
  return toLocalInput(start.toISOString());
}

function ResendPreview({ total, isExact, hasGaps, downstream }: Preview) {
  const names = downstream.consumers.map(({ kind, name, count }) =>
    name === null ? plural(count, `${kind} subscription`) : `the ${kind} ${name}`,
  );
  const sentences = [
    hasGaps && 'Some events of the range are no longer in the topic.',
    names.length > 0 && `What it publishes also reaches ${names.join(', ')}.`,
    ...downstream.omissions,
  ].filter(Boolean);
  return (
    <Notice
      tone={sentences.length > 0 ? 'warn' : 'info'}
      title={`This resends ${isExact ? '' : 'about '}${plural(total, 'event')}.`}
    >
      {sentences.join(' ') || 'The map knows no consumers downstream.'}
    </Notice>
  );
}

/** Counts the events of a period, and then resends exactly that range. */
export function ResendDialog({ onClose }: Closable) {
  const { id, currentTopics = [] } = useSubscription();
  const [draft, setDraft] = useState<Draft>(() => ({
    from: midnight(1),
    to: midnight(0),
    topic: currentTopics[0],
  }));
  const [from, to] = [fromLocalInput(draft.from), fromLocalInput(draft.to)];
  const post = (body: Schemas['ResendRangeBody']) =>
    api('POST', '/v1/subscriptions/{id}/resend-range', { params: { id }, body });
  const range = from && to ? { from: { time: from }, to: { time: to } } : undefined;
  const choice: Schemas['ResendRangeBody'] | undefined = range && { ...range, topic: draft.topic };
  const { preview, confirm, button, reset } = usePreview<Preview>(post, choice, onClose);
  function change(part: Partial<Draft>) {
    setDraft({ ...draft, ...part });
    reset();
  }
  return (
    <Confirm
      title="Resend a period"
      action="Resend these events"
      disabled={!preview || (preview.isExact && preview.total === 0)}
      {...confirm}
    >
      {draft.topic && (
        <SelectField
          label="Topic"
          value={draft.topic}
          onChange={(topic) => change({ topic })}
          options={Object.fromEntries(currentTopics.map((name) => [name, name]))}
        />
      )}
      <DateTimeField
        label="From"
        hint="In your time zone."
        value={draft.from}
        onChange={(value) => change({ from: value })}
      />
      <DateTimeField label="Until" value={draft.to} onChange={(value) => change({ to: value })} />
      {button}
      {preview && <ResendPreview {...preview} />}
    </Confirm>
  );
}
