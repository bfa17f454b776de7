import { useMutation } from '@tanstack/react-query';
import { useState } from 'react';
import { api, type Schemas } from '../../../api/client';
import { queryClient } from '../../../api/query-client';
import { subscriptionQuery, type Subscription } from '../queries';
import { useRights } from '../use-rights';
import { applicable, bodyOf, repeatedHeader, textsOf, type Draft } from './model/draft';
import { faultsOf } from './model/faults';
import { textOf, type Setting, type Texts } from './model/setting';
import { useDryRun } from '../../../hooks/use-dry-run';
import { useOnce } from '../../../hooks/use-once';
import type { Version } from './version-query';

type Options = { query?: { dryRun: true }; headers?: Record<string, string>; signal?: AbortSignal };

/** Creates by POST: PUT would replace an existing subscription, and tenants cannot create with it. */
function write(stored: Subscription | undefined, body: object, options: Options) {
  if (stored)
    return api('PATCH', '/v1/subscriptions/{id}', { ...options, params: { id: stored.id }, body });
  return api('POST', '/v1/subscriptions', {
    ...options,
    body: body as Schemas['CreateSubscriptionBody'],
  });
}

function useSave(body: object, onSaved: (saved: Subscription) => unknown, version?: Version) {
  const once = useOnce();
  return useMutation({
    mutationFn: () =>
      write(version?.body, body, { headers: version ? { 'if-match': version.etag } : once }),
    onSuccess: (saved) => {
      queryClient.setQueryData(subscriptionQuery(saved.id).queryKey, saved);
      return onSaved(saved);
    },
    gcTime: 0,
  });
}

/** The settings on the page. A tenant's key sets its own tenant, adds no record headers, and
 * chooses an id only among those that it is limited to. */
function useSettings(draft: Draft, stored?: Subscription): Setting[] {
  const { tenant, ids } = useRights();
  const closed = [
    'tenant',
    'allTenants',
    !stored?.recordHeaders.length && 'recordHeaders',
    !ids && 'id',
  ];
  return applicable(draft, stored).filter(({ path }) => !tenant || !closed.includes(path));
}

/**
 * The state of the form: its input, Millrace's check of it, and the saving.
 * @param version the subscription to change; undefined: a new one
 */
export function useForm(
  initial: Draft,
  onSaved: (saved: Subscription) => unknown,
  version?: Version,
) {
  const stored = version?.body;
  const { ids } = useRights();
  const [draft, setDraft] = useState(initial);
  const [submits, setSubmits] = useState(0);
  const settings = useSettings(draft, stored);
  const texts = textsOf(draft, stored);
  const body = bodyOf(draft, stored);
  const unchanged = Object.keys(body).length === 0;
  const missing = stored
    ? []
    : settings.filter(({ path, required }) => required && !texts[path]?.trim());
  const typed = Object.keys(body).some((name) => name !== 'kind' && name !== 'topic');
  // A check that can succeed returns the defaults.
  const complete = !stored && missing.length === 0;
  const check = useDryRun(
    version?.etag ?? 'new',
    typed || complete ? { id: stored?.id ?? ids?.[0], ...body } : undefined,
    (input, signal) => write(stored, input, { query: { dryRun: true }, signal }),
  );
  const save = useSave(body, onSaved, version);
  const error = save.error ?? check.error;
  const objections = faultsOf(error, texts);
  const repeated = repeatedHeader(draft, stored);
  const faults: Texts = {
    ...objections,
    // An empty field is no mistake until the user submits the form.
    ...Object.fromEntries(missing.map(({ path }) => [path, submits ? 'Fill in this field.' : ''])),
    ...(repeated && { 'webhook.headers': `The header ${repeated} appears twice.` }),
  };

  function change(changes: Partial<Draft>) {
    if (save.isError) save.reset();
    setDraft({ ...draft, ...changes });
  }

  /** An edit that restores the stored value is dropped, so it cannot undo another user's change. */
  function edit(setting: Setting, text: string) {
    const edited = text === textOf(setting, stored) ? undefined : text;
    change({ edits: { ...draft.edits, [setting.path]: edited } });
  }

  function submit() {
    const count = () => setSubmits(submits + 1);
    if (missing.length > 0 || repeated) count();
    else if (!unchanged && !save.isPending) save.mutate(undefined, { onError: count });
  }

  /** An error that belongs to no field. */
  const failure = Object.keys(objections).length === 0 ? error : undefined;
  const input = { stored, draft, settings, texts, change, edit };
  return { ...input, unchanged, missing, faults, failure, check, save, submit, submits };
}

/** See `useForm`. */
export type Form = ReturnType<typeof useForm>;
