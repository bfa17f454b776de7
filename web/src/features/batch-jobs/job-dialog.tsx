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
import { fromLocalInput } from '../../lib/format';
import { useSession } from '../session/session';
import { QUERY_KEY } from './job';

const OUTPUTS = {
  parquet: 'Export as Parquet',
  ndjson: 'Export as NDJSON',
  workers: 'My workers claim its slices',
};

function positionOf(input: string): { time: string } | undefined {
  const time = fromLocalInput(input);
  return time ? { time } : undefined;
}

/** Creates an export, or a job for workers. Filters and a bucket's own credentials need the API. */
export function JobDialog({ onClose }: Closable) {
  const navigate = useNavigate();
  const ownTenant = useSession().tenant;
  const [name, setName] = useState('');
  const [topic, setTopic] = useState('');
  const [tenant, setTenant] = useState('');
  const [allTenants, setAllTenants] = useState(false);
  const [raw, setRaw] = useState(false);
  const [from, setFrom] = useState('');
  const [to, setTo] = useState('');
  const [output, setOutput] = useState('parquet');
  const [url, setUrl] = useState('');
  const format = output === 'parquet' || output === 'ndjson' ? output : undefined;
  async function send() {
    const { id } = await api('POST', '/v1/batch-jobs', {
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
      <TextField label="Name" value={name} onChange={setName} />
      <TextField label="Topic" required value={topic} onChange={setTopic} />
      {ownTenant === null && (
        <>
          <TextField label="Tenant" disabled={allTenants} value={tenant} onChange={setTenant} />
          <Checkbox label="Events of all tenants" checked={allTenants} onChange={setAllTenants} />
        </>
      )}
      <DateTimeField label="From" hint="Empty: the oldest event." value={from} onChange={setFrom} />
      <DateTimeField label="Until" hint="Empty: the newest event." value={to} onChange={setTo} />
      <Checkbox label="Raw bytes, even if the topic decodes them" checked={raw} onChange={setRaw} />
      <SelectField label="Output" options={OUTPUTS} value={output} onChange={setOutput} />
      {format && (
        <TextField
          label="Destination"
          required
          hint="file:folder below MILLRACE_FILES_DIR, or s3://bucket/prefix."
          value={url}
          onChange={setUrl}
        />
      )}
    </ConfirmRequest>
  );
}
