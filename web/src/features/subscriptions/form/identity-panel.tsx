import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { useId } from 'react';
import { reading } from '../../../api/client';
import { Checkbox, Failure, Panel } from '../../../components';
import { useDebounced } from '../../../hooks/use-debounced';
import { useSetParams } from '../../../hooks/use-param';
import { KINDS } from '../kinds';
import { ALL_TENANTS, IDENTITY, NAME, TOPICS } from './model/common-settings';
import type { Draft } from './model/draft';
import { SettingField } from './setting-field';
import type { Form } from './use-form';

function TopicSuggestions({ id, typed }: { id: string; typed?: string }) {
  const q = useDebounced(typed?.trim() || undefined);
  const { data, error } = useQuery({
    queryKey: ['topic-suggestions', q],
    queryFn: reading('/v1/topics', { query: { q } }),
    placeholderData: keepPreviousData,
  });
  return (
    <>
      <datalist id={id}>
        {data?.data.map(({ name }) => (
          <option key={name}>{name}</option>
        ))}
      </datalist>
      <Failure error={error} title="Could not suggest topics. Type the topic's name." />
    </>
  );
}

/** The kind and the other settings that a subscription keeps for its lifetime. */
export function IdentityPanel({ form }: { form: Form }) {
  const topics = useId();
  const setParams = useSetParams();
  function choose(kind: Draft['kind']) {
    form.change({ kind });
    setParams({ kind }, { replace: true });
  }
  return (
    <Panel title="Basics" description="The kind, id, topic, tenant and start cannot change later.">
      <div className="form-grid kind-choice" role="radiogroup" aria-label="Kind">
        {Object.entries(KINDS).map(([kind, { label, hint }]) => (
          <Checkbox
            key={kind}
            type="radio"
            name="kind"
            checked={kind === form.draft.kind}
            onChange={() => choose(kind as Draft['kind'])}
            label={label}
            hint={hint}
          />
        ))}
      </div>
      <div className="form-grid">
        {[NAME, ...IDENTITY, TOPICS, ALL_TENANTS]
          .filter((setting) => form.settings.includes(setting))
          .map((setting) => (
            <SettingField
              key={setting.path}
              form={form}
              setting={setting}
              list={setting.path === 'topic' ? topics : undefined}
            />
          ))}
      </div>
      <TopicSuggestions id={topics} typed={form.texts['topic']} />
    </Panel>
  );
}
