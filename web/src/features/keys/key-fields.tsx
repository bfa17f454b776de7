import { Checkbox, Notice, DateTimeField, TextField } from '../../components';
import type { Scope } from '../session/abilities';
import { idFault, type KeyDraft } from './key-draft';

const SCOPES: Record<Scope, string> = {
  publish: 'Publish events.',
  read: 'See stats and counters, but no events. For scaling and monitoring.',
  inspect: 'See definitions, states and timelines, but no payloads, error texts or secrets.',
  browse: 'Inspect, and also see and search payloads, results and error texts.',
  operate: 'Inspect, and also retry, resend, cancel, pause and resume.',
  consume: 'Get the events of topics, streams and queues.',
  manage: 'See and change topics, schemas and subscriptions.',
  admin: 'Do everything, and create keys.',
};

/** The id, scopes and limits of a new key. */
export function KeyFields({
  draft,
  onChange,
}: {
  draft: KeyDraft;
  onChange: (draft: KeyDraft) => void;
}) {
  const { scopes } = draft;
  const text = (name: Exclude<keyof KeyDraft, 'scopes' | 'sqs'>) => ({
    value: draft[name],
    onChange: (value: string) => onChange({ ...draft, [name]: value }),
  });
  const choose = (scope: Scope, chosen: boolean) =>
    onChange({
      ...draft,
      scopes: chosen ? [...scopes, scope] : scopes.filter((other) => other !== scope),
    });
  return (
    <>
      <TextField
        label="Id"
        hint="Name it after the service or person that will use it. Without an id, Millrace generates one."
        error={idFault(draft)}
        {...text('id')}
      />
      <fieldset>
        <legend>Scopes (at least one)</legend>
        {(Object.keys(SCOPES) as Scope[]).map((scope) => (
          <Checkbox
            key={scope}
            label={scope}
            hint={SCOPES[scope]}
            checked={scopes.includes(scope)}
            onChange={(chosen) => choose(scope, chosen)}
          />
        ))}
      </fieldset>
      {scopes.includes('admin') ? (
        <Notice tone="warn">
          A key with the scope admin has no limits: it reaches every tenant.
        </Notice>
      ) : (
        <>
          <TextField
            label="Tenant"
            placeholder="All"
            hint="Limits the key to this tenant's events and subscriptions."
            {...text('tenant')}
          />
          <TextField
            label="Topics"
            placeholder="All"
            hint="Separate names with commas."
            {...text('topics')}
          />
          <TextField
            label="Subscriptions"
            placeholder="All"
            hint="With subscriptions, the key can read only the topics that you name above."
            {...text('subscriptions')}
          />
          {scopes.includes('publish') && (
            <TextField
              label="Only publish to"
              hint="It cannot read these topics. Empty: a key with subscriptions publishes to their topics."
              {...text('publishTopics')}
            />
          )}
        </>
      )}
      <DateTimeField
        label="Expires"
        hint="In your time zone. Without a time, the key works until you revoke it."
        {...text('expires')}
      />
      <Checkbox
        label="SQS"
        hint="Also create credentials for AWS's SDKs and Celery."
        checked={draft.sqs}
        onChange={(sqs) => onChange({ ...draft, sqs })}
      />
    </>
  );
}
