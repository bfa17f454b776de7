import { useNavigate } from '@tanstack/react-router';
import { useState } from 'react';
import { api } from '../../api/client';
import {
  Checkbox,
  ConfirmRequest,
  DateTimeField,
  SelectField,
  TextField,
  type Closable,
} from '../../components';
import { useDraft } from '../../hooks/use-draft';
import { useOnce } from '../../hooks/use-once';
import { fromLocalInput } from '../../lib/format';
import { useSession } from '../session/session';
import { ALL_TENANTS } from '../subscriptions/form/model/common-settings';
import { QUERY_KEY } from './job';

const OUTPUTS = {
  parquet: 'Export as Parquet',
  ndjson: 'Export as NDJSON',
  workers: 'My workers claim its slices',
};

const BLANK = { name: '', topic: '', tenant: '', from: '', to: '', output: 'parquet', url: '' };

function positionOf(input: string): { time: string } | undefined {
  const time = fromLocalInput(input);
  return time ? { time } : undefined;
}

/** Creates an export, or a job for workers. Filters and a bucket's own credentials need the API. */
export function JobDialog({ onClose }: Closable) {
  const navigate = useNavigate();
  const ownTenant = useSession().tenant;
  const { draft, field } = useDraft(BLANK);
  const { name, topic, tenant, from, to, output, url } = draft;
  const [allTenants, setAllTenants] = useState(false);
  const [raw, setRaw] = useState(false);
  const format = output === 'parquet' || output === 'ndjson' ? output : undefined;
  const headers = useOnce();
  async function send() {
    const { id } = await api('POST', '/v1/batch-jobs', {
      headers,
      body: {
        name: name || undefined,
        topic,
        ...(allTenants ? { allTenants } : { tenant: tenant || undefined }),
        raw: raw || undefined,
        from: positionOf(from),
        to: positionOf(to),
        files: format && { format, url },
      },
    });
    await navigate({ to: '/batch-jobs/$id', params: { id } });
  }
  return (
    <ConfirmRequest
      title="New batch job"
      action="Start the batch job"
      send={send}
      changes={QUERY_KEY}
      onClose={onClose}
    >
      <TextField label="Name" {...field('name')} />
      <TextField label="Topic" required {...field('topic')} />
      {ownTenant === null && (
        <>
          <TextField label="Tenant" disabled={allTenants} {...field('tenant')} />
          <Checkbox label={ALL_TENANTS.label} checked={allTenants} onChange={setAllTenants} />
        </>
      )}
      <DateTimeField label="From" hint="Empty: the oldest event." {...field('from')} />
      <DateTimeField label="Until" hint="Empty: the newest event." {...field('to')} />
      <Checkbox label="Raw bytes, even if the topic decodes them" checked={raw} onChange={setRaw} />
      <SelectField label="Output" options={OUTPUTS} {...field('output')} />
      {format && (
        <TextField
          label="Destination"
          required
          hint="file:folder below MILLRACE_FILES_DIR, or s3://bucket/prefix."
          {...field('url')}
        />
      )}
    </ConfirmRequest>
  );
}
