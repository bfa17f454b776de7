import { useMutation } from '@tanstack/react-query';
import { useState } from 'react';
import {
  Checkbox,
  Confirm,
  confirming,
  Loaded,
  TextField,
  type Closable,
} from '../../components/portable';
import { useOnce } from '../../hooks/use-once';
import { useCatalogue } from '../catalogue/queries';
import { hrefOf, navigate } from '../route';
import { api } from '../session';
import { useShowChange, type Endpoint } from './queries';
import { TypePicker } from './type-picker';

const MAX_TYPES = 100;
/** A new URL gets the events that wait for a retry at once, but none that was given up. */
const ONLY_RETRIES = { since: '9999-01-01T00:00:00Z' };

interface Draft {
  readonly url: string;
  readonly name: string;
  readonly events: 'all' | 'chosen' | 'custom';
  readonly chosen: readonly string[];
}

const draftOf = (endpoint?: Endpoint): Draft => ({
  url: endpoint?.url ?? '',
  name: endpoint?.name ?? '',
  events: endpoint?.limited ? 'custom' : endpoint?.eventTypes ? 'chosen' : 'all',
  chosen: endpoint?.eventTypes ?? [],
});

const fieldsOf = ({ url, name, events, chosen }: Draft) => ({
  url: url.trim(),
  name: name.trim() || null,
  eventTypes: { all: null, chosen: chosen.toSorted(), custom: undefined }[events],
});

function create(draft: Draft, headers: Record<string, string>): Promise<Endpoint> {
  const { name, ...fields } = fieldsOf(draft);
  const body = { ...fields, name: name ?? undefined };
  return api('POST', '/v1/portal/endpoints', { body, headers });
}

/** Sends only the changes, so that it undoes nothing that a colleague has saved meanwhile. */
async function change(id: string, opened: Draft, draft: Draft): Promise<Endpoint> {
  const before: Record<string, unknown> = fieldsOf(opened);
  const changes = Object.entries(fieldsOf(draft)).filter(
    ([field, value]) => JSON.stringify(value) !== JSON.stringify(before[field]),
  );
  const body = Object.fromEntries(changes);
  const params = { id };
  const saved = await api('PATCH', '/v1/portal/endpoints/{id}', { params, body });
  if ('url' in body)
    await api('POST', '/v1/portal/endpoints/{id}/retry', { params, body: ONLY_RETRIES });
  return saved;
}

function faultOf({ events, chosen }: Draft): string | undefined {
  if (events !== 'chosen') return undefined;
  if (chosen.length === 0) return 'Select at least one event type.';
  return chosen.length > MAX_TYPES
    ? `Select at most ${MAX_TYPES} event types, or choose all events.`
    : undefined;
}

/** Adds an endpoint, or changes one. */
export function EndpointDialog({ endpoint, onClose }: Closable & { endpoint?: Endpoint }) {
  const catalogue = useCatalogue();
  const showChange = useShowChange();
  const [opened] = useState(() => draftOf(endpoint));
  const [draft, setDraft] = useState(opened);
  const once = useOnce();
  const save = useMutation({
    async mutationFn() {
      const fault = faultOf(draft);
      if (fault) throw new Error(fault);
      const saved = await (endpoint ? change(endpoint.id, opened, draft) : create(draft, once));
      await showChange(saved.id, saved);
      return saved;
    },
  });
  function set(changes: Partial<Draft>) {
    setDraft({ ...draft, ...changes });
    if (save.isError) save.reset();
  }
  function onSuccess({ id }: Endpoint) {
    onClose();
    if (!endpoint) navigate(hrefOf(`/endpoints/${id}`));
  }
  const choice = (events: Draft['events'], label: string, hint?: string) => (
    <Checkbox
      type="radio"
      name="events"
      label={label}
      hint={hint}
      checked={draft.events === events}
      onChange={() => set({ events })}
    />
  );
  return (
    <Confirm
      wide
      title={endpoint ? 'Edit endpoint' : 'Add an endpoint'}
      action={endpoint ? 'Save' : 'Add endpoint'}
      disabled={!catalogue.data}
      {...confirming(save, undefined, { onSuccess })}
      onClose={onClose}
    >
      <TextField
        label="Endpoint URL"
        type="url"
        required
        placeholder="https://example.com/webhooks"
        hint="It must be reachable from the internet, and answer with a 2xx status."
        value={draft.url}
        onChange={(url) => set({ url })}
      />
      <TextField label="Name (optional)" value={draft.name} onChange={(name) => set({ name })} />
      <Loaded query={catalogue} what="the event types">
        {({ data: types }) => (
          <fieldset className="event-choice">
            <legend>Events to receive</legend>
            {endpoint?.customFilter && (
              <p className="field-hint">
                This endpoint was set up with further conditions. They apply to each choice.
              </p>
            )}
            {opened.events === 'custom' &&
              choice('custom', 'Keep the current selection', 'It covers only some events.')}
            {choice('all', 'All events', 'Includes types that are added later.')}
            {types.length + opened.chosen.length > 0 && choice('chosen', 'Selected events')}
            {draft.events === 'chosen' && (
              <TypePicker
                types={types}
                saved={opened.chosen}
                chosen={draft.chosen}
                onChange={(chosen) => set({ chosen })}
              />
            )}
          </fieldset>
        )}
      </Loaded>
    </Confirm>
  );
}
