import { api, hasStatus, type Schemas } from '../../../api/client';
import { Button, FilterEditor, Loaded, Panel } from '../../../components';
import { readJson } from '../../../lib/json';
import { useRights } from '../use-rights';
import { FILTER } from './model/common-settings';
import { faultsOf } from './model/faults';
import { TriedEvents } from './tried-events';
import { useDryRun } from '../../../hooks/use-dry-run';
import type { Form } from './use-form';

async function tryFilter(
  { topic, ...body }: { topic: string } & Schemas['TryFilterBody'],
  signal: AbortSignal,
) {
  const { events } = await api('POST', '/v1/topics/{topic}/try-filter', {
    params: { topic },
    body,
    signal,
  });
  return { topic, tenant: body.tenant, events };
}

function useTrial({ stored, texts }: Form) {
  const rights = useRights();
  const topic = stored?.topic ?? texts['topic']?.trim() ?? '';
  const tenant = rights.tenant ?? (stored ? stored.tenant : texts['tenant']?.trim() || null);
  const json = readJson(texts['filter'] ?? '');
  const filter = json.value as Schemas['TryFilterBody']['filter'];
  const ready = topic && rights.reads(topic) && !json.error;
  const trial = useDryRun('filter', ready ? { topic, tenant, filter } : undefined, tryFilter);
  const fault = faultsOf(trial.error, texts)['filter'];
  function obstacle() {
    if (!topic || hasStatus(trial.error, 404))
      return 'Choose an existing topic to try the filter on its events.';
    if (!rights.reads(topic))
      return 'To try the filter, your key needs the scope consume for this topic.';
    return (json.error ?? fault) && 'Correct the filter to see which events match.';
  }
  return { trial, fault, obstacle: obstacle() };
}

/** The filter, and its result for recent events. */
export function FilterPanel({ form }: { form: Form }) {
  const { trial, fault, obstacle } = useTrial(form);
  return (
    <Panel
      title="Events"
      description={
        form.stored
          ? 'A changed filter applies to new events only.'
          : 'Millrace tries the filter while you type.'
      }
      actions={
        !obstacle && (
          <Button busy={trial.pending} onClick={() => trial.refetch()}>
            Refresh
          </Button>
        )
      }
    >
      <FilterEditor
        value={form.texts['filter'] ?? ''}
        error={form.faults['filter'] ?? fault}
        onChange={(text) => form.edit(FILTER, text)}
      />
      {obstacle ? (
        <p className="muted">{obstacle}</p>
      ) : (
        <Loaded query={trial} what="recent events">
          {(tried) => <TriedEvents {...tried} />}
        </Loaded>
      )}
    </Panel>
  );
}
