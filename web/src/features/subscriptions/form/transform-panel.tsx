import { useState, type KeyboardEvent } from 'react';
import type { Schemas } from '../../../api/client';
import {
  Button,
  JsonEditor,
  Loaded,
  Notice,
  Panel,
  Section,
  SelectField,
  TextView,
} from '../../../components';
import type { useDryRun } from '../../../hooks/use-dry-run';
import { plural } from '../../../lib/format';
import { readJson } from '../../../lib/json';
import { TRANSFORM } from './model/common-settings';
import type { Form } from './use-form';

type Trial = Schemas['FilterTrialView'];

const CUTS = {
  'Omit fields': { omit: ['customer.email', 'items.cost'] },
  'Keep fields': { keep: ['id', 'total'] },
};
const TEMPLATE = { 'Slack message': { body: { text: '{{type}}: {{data.total}}' } } };

/** Enter in the search of a long payload would save the change that is only being rehearsed. */
function preventSubmit(event: KeyboardEvent) {
  if (event.key === 'Enter' && event.target instanceof HTMLInputElement) event.preventDefault();
}

function Payload({ label, text }: { label: string; text: string | null }) {
  return (
    <Section title={label}>
      {text === null ? (
        <p className="muted">No data, or binary data.</p>
      ) : (
        <div onKeyDownCapture={preventSubmit}>
          <TextView label={label} text={text} json={readJson(text).value !== undefined} />
        </div>
      )}
    </Section>
  );
}

function Rehearsal({ counts: { matched, changed, failed }, samples, unmatched }: Trial) {
  const [chosen, choose] = useState(0);
  const index = Math.min(chosen, samples.length - 1);
  const sample = samples[index];
  if (!sample) return <p className="muted">No recent event matches, so there is none to shape.</p>;
  const names = samples.map(
    ({ type, effect, partition, offset }) => `${type} at ${partition}:${offset}, ${effect}`,
  );
  return (
    <>
      <Notice tone={failed > 0 || changed === 0 || unmatched.length > 0 ? 'warn' : 'info'}>
        It changes {changed} of {plural(matched, 'matching event')}, and fails on {failed || 'none'}
        .{unmatched.length > 0 && ` None of them has ${unmatched.join(' or ')}.`}
      </Notice>
      <SelectField
        label="Sample"
        options={Object.fromEntries(names.entries())}
        value={String(index)}
        onChange={(value) => choose(Number(value))}
      />
      <Payload label="Before" text={sample.before} />
      {sample.failure ? (
        <Notice tone="warn" title="Its data would not be delivered.">
          {sample.failure}
        </Notice>
      ) : (
        <Payload label="After" text={sample.after} />
      )}
      {sample.isTruncated && <p className="muted small">Only the first 64 KiB are shown.</p>}
    </>
  );
}

/** The transform, and what it would do to recent events. */
export function TransformPanel(props: {
  form: Form;
  fault?: string;
  trial?: ReturnType<typeof useDryRun<unknown, Trial>>;
}) {
  const { form, fault, trial } = props;
  const text = form.texts['transform'] ?? '';
  const examples = { ...CUTS, ...(form.draft.kind === 'webhook' && TEMPLATE) };
  return (
    <Panel
      title="Shape the payload"
      description="Millrace previews it on the matching events, and sends nothing."
    >
      <div className="filter-editor">
        <JsonEditor
          label="Transform"
          hint="Use omit or keep with paths in the data. A webhook also takes body, a JSON template. Empty: no change."
          rows={Math.min(14, Math.max(3, text.split('\n').length))}
          value={text}
          error={form.faults['transform'] ?? fault}
          onChange={(typed) => form.edit(TRANSFORM, typed)}
        />
        {text === '' && (
          <div className="row small">
            <span className="muted">Start from an example:</span>
            {Object.entries(examples).map(([name, example]) => (
              <Button key={name} onClick={() => form.edit(TRANSFORM, JSON.stringify(example))}>
                {name}
              </Button>
            ))}
          </div>
        )}
      </div>
      {trial && (
        <Loaded query={trial} what="the preview">
          {(result) => <Rehearsal {...result} />}
        </Loaded>
      )}
    </Panel>
  );
}
