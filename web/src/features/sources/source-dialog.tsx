import { useNavigate } from '@tanstack/react-router';
import { useState } from 'react';
import { api, type Schemas, type Tagged } from '../../api/client';
import {
  ConfirmRequest,
  JsonEditor,
  SelectField,
  TextField,
  type Closable,
} from '../../components';
import { useDraft } from '../../hooks/use-draft';
import { useOnce } from '../../hooks/use-once';
import { readJson } from '../../lib/json';
import { useSession } from '../session/session';
import { PROVIDERS, QUERY_KEY, type Source } from './source';

/** The fields of a response that are no settings, or that have their own control. */
const NO_OPTIONS = new Set([
  'uid',
  'id',
  'name',
  'url',
  'topic',
  'tenant',
  'provider',
  'publicUrl',
  'secretCount',
  'health',
  'lastAcceptedAt',
  'lastRefusedAt',
  'refused',
  'notFound',
  'verifyToken',
  'createdAt',
]);

function draftOf(stored?: Source) {
  // PUT resets what it is not sent, so the form carries every setting.
  const options = Object.entries(stored ?? {}).filter(([name]) => !NO_OPTIONS.has(name));
  return {
    id: stored?.id ?? '',
    name: stored?.name ?? '',
    topic: stored?.topic ?? '',
    tenant: stored?.tenant ?? '',
    provider: stored?.provider ?? 'stripe',
    publicUrl: stored?.publicUrl ?? '',
    verifyToken: stored?.verifyToken ?? '',
    secret: '',
    secondSecret: '',
    options: stored ? JSON.stringify(Object.fromEntries(options), null, 2) : '',
  };
}

function bodyOf(draft: ReturnType<typeof draftOf>): Schemas['SourceBody'] {
  const secrets = [draft.secret, draft.secondSecret].map((each) => each.trim()).filter(Boolean);
  return {
    topic: draft.topic,
    provider: draft.provider,
    name: draft.name || undefined,
    tenant: draft.tenant || undefined,
    publicUrl: draft.publicUrl || undefined,
    verifyToken: draft.provider === 'meta' ? draft.verifyToken : undefined,
    secrets: secrets.length > 0 ? secrets : undefined,
    ...(readJson(draft.options).value as object | undefined),
  };
}

/** Creates a source, or changes one if nobody else has done so meanwhile. No secret is ever shown. */
export function SourceDialog(props: Closable & { stored?: Tagged<Source> }) {
  // The tag must stay that of the version in the form.
  const [stored] = useState(props.stored);
  const { draft, field } = useDraft(draftOf(stored?.body));
  const choosesOwner = useSession().tenant === null && !stored;
  const navigate = useNavigate();
  const once = useOnce();
  async function send() {
    const body = bodyOf(draft);
    if (stored) {
      const headers = { 'if-match': stored.etag };
      return api('PUT', '/v1/sources/{id}', { params: { id: draft.id }, headers, body });
    }
    const { id } = await api('POST', '/v1/sources', {
      headers: once,
      body: { ...body, id: draft.id || undefined, secrets: body.secrets ?? [] },
    });
    return navigate({ to: '/sources/$id', params: { id } });
  }
  return (
    <ConfirmRequest
      wide
      title={stored ? `Edit ${draft.id}` : 'New source'}
      action="Save the source"
      disabled={readJson(draft.options).error !== undefined}
      send={send}
      changes={QUERY_KEY}
      onClose={props.onClose}
    >
      <div className="columns">
        <SelectField label="Provider" {...field('provider')} options={PROVIDERS} />
        <TextField label="Topic" required {...field('topic')} />
        <TextField label="Name" placeholder="None" {...field('name')} />
      </div>
      {choosesOwner && (
        <div className="columns">
          <TextField
            label="Id"
            placeholder="Generated"
            hint="The URL ends in it."
            {...field('id')}
          />
          <TextField label="Tenant" placeholder="None" {...field('tenant')} />
        </div>
      )}
      {/* No password fields: a password manager would fill in the console's key. */}
      <div className="columns">
        <TextField
          label="Secret"
          hint={
            stored
              ? 'Leave both empty to keep the stored secrets. What you enter replaces all of them.'
              : 'Leave it empty if the provider wants the URL first.'
          }
          {...field('secret')}
        />
        <TextField
          label="Second secret"
          hint="During a rotation, enter the old and the new one."
          {...field('secondSecret')}
        />
      </div>
      <TextField
        label="Public URL"
        type="url"
        hint="The URL that the provider calls, if it is not at this address. It is required if the provider signs it, as Twilio does."
        {...field('publicUrl')}
      />
      {draft.provider === 'meta' && (
        <TextField
          label="Verify token"
          required
          hint="Choose a word, and enter it at Meta too. It is not a secret."
          {...field('verifyToken')}
        />
      )}
      <JsonEditor
        label="Advanced settings"
        rows={5}
        placeholder={draft.provider === 'hmac' ? '{ "hmac": { "header": "X-Signature" } }' : '{}'}
        hint="As in the REST API: hmac, keepHeaders, typeFrom, maxBodyBytes and others."
        {...field('options')}
      />
    </ConfirmRequest>
  );
}
