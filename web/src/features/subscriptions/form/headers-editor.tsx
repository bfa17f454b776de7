import { Button, TextField } from '../../../components';
import type { Form } from './use-form';

const MASKED = { type: 'password', autoComplete: 'new-password' };

function StoredHeader({ form, name }: { form: Form; name: string }) {
  const { storedHeaders } = form.draft;
  const removed = storedHeaders.get(name) === null;
  const set = (value: string | null) =>
    form.change({ storedHeaders: new Map(storedHeaders).set(name, value) });
  const verb = removed ? 'Keep' : 'Remove';
  return (
    <div className="header-row">
      <TextField
        {...MASKED}
        label={name}
        value={storedHeaders.get(name) ?? ''}
        placeholder={removed ? 'Will be removed' : 'Unchanged'}
        disabled={removed}
        onChange={set}
      />
      <Button aria-label={`${verb} ${name}`} onClick={() => set(removed ? '' : null)}>
        {verb}
      </Button>
    </div>
  );
}

function AddedHeader({ form, index }: { form: Form; index: number }) {
  const { addedHeaders } = form.draft;
  const header = addedHeaders[index]!;
  const replace = (...by: (typeof header)[]) =>
    form.change({ addedHeaders: addedHeaders.toSpliced(index, 1, ...by) });
  return (
    <div className="header-row">
      <TextField
        label="Header name"
        value={header.name}
        onChange={(name) => replace({ ...header, name })}
      />
      <TextField
        {...MASKED}
        label="Header value"
        value={header.value}
        onChange={(value) => replace({ ...header, value })}
      />
      <Button aria-label={`Remove ${header.name}`} onClick={() => replace()}>
        Remove
      </Button>
    </div>
  );
}

/** The extra headers of a webhook's requests. Stored values never appear on the page. */
export function HeadersEditor({ form }: { form: Form }) {
  const { addedHeaders } = form.draft;
  const fault = form.faults['webhook.headers'];
  const add = () => form.change({ addedHeaders: [...addedHeaders, { name: '', value: '' }] });
  return (
    <div className="stack">
      {Object.keys(form.stored?.webhook?.headers ?? {}).map((name) => (
        <StoredHeader key={name} form={form} name={name} />
      ))}
      {addedHeaders.map((_, index) => (
        <AddedHeader key={index} form={form} index={index} />
      ))}
      <div className="row">
        <Button onClick={add}>Add a header</Button>
        <span className={fault ? 'field-error' : 'field-hint'} aria-live="polite" tabIndex={-1}>
          {fault ?? 'Millrace stores the values encrypted.'}
        </span>
      </div>
    </div>
  );
}
