import { useNavigate } from '@tanstack/react-router';
import { useState } from 'react';
import { api, getWithETag, requireNew } from '../../api/client';
import { ConfirmRequest, JsonEditor, TextField, type Closable } from '../../components';
import { useDraft } from '../../hooks/use-draft';
import { readJson } from '../../lib/json';
import { hasMetadata, QUERY_KEY, type Tenant } from './tenant';

const limitOf = (text: string): number | null => (text === '' ? null : Number(text));

const definitionOf = ({ name, metadata, limits }: Tenant) =>
  JSON.stringify([name, metadata, limits]);

/** The tag for a PUT, which must not undo what somebody has saved since the form was opened. */
async function tagOfUnchanged(opened: Tenant): Promise<string> {
  const { body, etag } = await getWithETag('/v1/tenants/{id}', { params: { id: opened.id } });
  if (definitionOf(body) === definitionOf(opened)) return etag;
  throw new Error('Somebody has changed this tenant. Cancel, and edit it again.');
}

interface Props extends Closable {
  /** The tenant to change. */
  stored?: Tenant;
  /** The id that a new tenant starts with. */
  id?: string;
}

/** Creates a tenant, or changes its name, limits and metadata. */
export function TenantDialog({ onClose, ...given }: Props) {
  const [stored] = useState(given.stored);
  const navigate = useNavigate();
  const { draft, field } = useDraft({
    id: stored?.id ?? given.id ?? '',
    name: stored?.name ?? '',
    endpoints: String(stored?.limits.endpoints ?? ''),
    rate: String(stored?.limits.eventsPerSecond ?? ''),
    notes: hasMetadata(stored) ? JSON.stringify(stored?.metadata, null, 2) : '',
  });
  const { id, name, endpoints, rate, notes } = draft;
  const metadata = readJson(notes);
  async function send() {
    if (!stored)
      await requireNew(`The tenant ${id}`, api('GET', '/v1/tenants/{id}', { params: { id } }));
    const headers = stored && { 'if-match': await tagOfUnchanged(stored) };
    const body = {
      name: name || null,
      // Millrace checks its shape.
      metadata: metadata.value as Tenant['metadata'] | undefined,
      limits: { endpoints: limitOf(endpoints), eventsPerSecond: limitOf(rate) },
    };
    await api('PUT', '/v1/tenants/{id}', { params: { id }, headers, body });
    if (!stored) await navigate({ to: '/tenants/$id', params: { id } });
  }
  return (
    <ConfirmRequest
      title={stored ? 'Edit the tenant' : 'New tenant'}
      action={stored ? 'Save' : 'Create the tenant'}
      disabled={metadata.error !== undefined}
      send={send}
      changes={QUERY_KEY}
      onClose={onClose}
    >
      {!stored && (
        <TextField
          label="Id"
          required
          hint="Its events carry this in the attribute tenant."
          {...field('id')}
        />
      )}
      <TextField label="Name" {...field('name')} />
      <div className="columns">
        <TextField label="Endpoint limit" type="number" min={0} {...field('endpoints')} />
        <TextField label="Events per second" type="number" min={1} {...field('rate')} />
      </div>
      <JsonEditor
        label="Metadata"
        hint="Your own notes. The tenant never sees them."
        placeholder='{"plan": "pro"}'
        rows={4}
        {...field('notes')}
      />
    </ConfirmRequest>
  );
}
