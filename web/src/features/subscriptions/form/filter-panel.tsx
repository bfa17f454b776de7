import { useState } from 'react';
import { api, hasStatus, type Schemas } from '../../../api/client';
import { Button, FilterEditor, Loaded, Panel, SelectField } from '../../../components';
import { readJson } from '../../../lib/json';
import { useRights } from '../use-rights';
import { FILTER, TOPICS } from './model/common-settings';
import { faultsOf } from './model/faults';
import { valueOf } from './model/setting';
import { TransformPanel } from './transform-panel';
import { TriedEvents } from './tried-events';
import { useDryRun } from '../../../hooks/use-dry-run';
import type { Form } from './use-form';

async function tryFilter(
  { topic, ...body }: { topic: string } & Schemas['TryFilterBody'],
  signal: AbortSignal,
) {
  const result = await api('POST', '/v1/topics/{topic}/try-filter', {
    params: { topic },
    body,
    signal,
  });
  return { topic, tenant: body.tenant, ...result };
}

/** The topics that the subscription would read. Only Millrace knows those of the portal. */
function topicsOf({ stored, texts, settings, check }: Form): readonly string[] {
  const several = settings.includes(TOPICS) && valueOf(TOPICS, texts['topics']);
  if (Array.isArray(several)) return several;
  if (several) return (check.data ?? stored)?.currentTopics ?? [];
  return [stored?.topic ?? texts['topic']?.trim() ?? ''];
}

/** Each panel has its own trial, so that an unfinished transform does not hide the matches. */
function useTrial({ stored, texts }: Form, topic: string, name: 'filter' | 'transform') {
  const rights = useRights();
  const tenant = rights.tenant ?? (stored ? stored.tenant : texts['tenant']?.trim() || null);
  const json = readJson(texts['filter'] ?? '');
  const filter = json.value as Schemas['TryFilterBody']['filter'];
  const transform =
    name === 'transform' ? (readJson(texts[name] ?? '').value as object | undefined) : undefined;
  const ready = topic && rights.reads(topic) && !json.error && (name === 'filter' || transform);
  const input = { topic, tenant, filter, transform, raw: Boolean(texts['raw']) };
  const trial = useDryRun(name, ready ? input : undefined, tryFilter);
  const fault = faultsOf(trial.error, texts)[name];
  function obstacle() {
    if (!topic || hasStatus(trial.error, 404))
      return 'Choose an existing topic to try the filter on its events.';
    if (!rights.reads(topic))
      return 'To try the filter, your key needs the scope consume for this topic.';
    return (json.error ?? fault) && 'Correct the filter to see which events match.';
  }
  return { trial, ready, fault, obstacle: obstacle() };
}

/** The filter and the transform, and their results for recent events. */
export function FilterPanel({ form }: { form: Form }) {
  const topics = topicsOf(form);
  const [chosen, choose] = useState('');
  const topic = topics.includes(chosen) ? chosen : (topics[0] ?? '');
  const { trial, fault, obstacle } = useTrial(form, topic, 'filter');
  const shaping = useTrial(form, topic, 'transform');
  const rehearsal = shaping.ready && !shaping.fault && !obstacle ? shaping.trial : undefined;
  return (
    <div className="stack">
      <Panel
        title="Events"
        description={
          form.stored
            ? 'A changed filter applies to new events only.'
            : 'Millrace tries the filter while you type.'
        }
        actions={
          !obstacle && (
            <Button
              busy={trial.pending}
              onClick={() => void Promise.all([trial.refetch(), rehearsal?.refetch()])}
            >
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
        {topics.length > 1 && (
          <SelectField
            label="Try it on"
            options={Object.fromEntries(topics.map((name) => [name, name]))}
            value={topic}
            onChange={choose}
          />
        )}
        {obstacle ? (
          <p className="muted">{obstacle}</p>
        ) : (
          <Loaded query={trial} what="recent events">
            {(tried) => <TriedEvents {...tried} />}
          </Loaded>
        )}
      </Panel>
      <TransformPanel form={form} fault={shaping.fault} trial={rehearsal} />
    </div>
  );
}
