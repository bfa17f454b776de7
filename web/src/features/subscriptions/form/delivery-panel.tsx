import { useState, type ReactNode } from 'react';
import { Panel } from '../../../components';
import { HeadersEditor } from './headers-editor';
import { GROUPS } from './model/draft';
import type { Group } from './model/setting';
import { SettingField } from './setting-field';
import type { Form } from './use-form';

/** It opens for a fault, and stays open when the fault is corrected. */
function Fold({
  title,
  faulty,
  children,
}: {
  title: string;
  faulty: boolean;
  children: ReactNode;
}) {
  const [open, setOpen] = useState(false);
  if (faulty && !open) setOpen(true);
  return (
    <details
      className="form-fold"
      open={open}
      onToggle={(event) => setOpen(event.currentTarget.open)}
    >
      <summary onClick={(event) => faulty && event.preventDefault()}>{title}</summary>
      {children}
    </details>
  );
}

function Fields({ form, title, settings }: Group & { form: Form }) {
  const fields = (
    <div className="form-grid">
      {settings.map((setting) => (
        <SettingField key={setting.path} form={form} setting={setting} />
      ))}
    </div>
  );
  if (!title) return fields;
  return (
    <Fold title={title} faulty={settings.some(({ path }) => form.faults[path])}>
      {fields}
    </Fold>
  );
}

/** The settings of the chosen kind: the common ones first, the others folded. */
export function DeliveryPanel({ form }: { form: Form }) {
  const { kind } = form.draft;
  const groups = GROUPS[kind]
    .map(({ title, settings }) => ({
      title,
      settings: settings.filter((each) => form.settings.includes(each)),
    }))
    .filter(({ settings }) => settings.length > 0);
  if (groups.length === 0) return null;
  return (
    <Panel title="Delivery" description="An empty field gets its default.">
      {groups.map((group) => (
        <Fields key={group.title ?? kind} form={form} {...group} />
      ))}
      {kind === 'webhook' && (
        <Fold title="Request headers" faulty={Boolean(form.faults['webhook.headers'])}>
          <HeadersEditor form={form} />
        </Fold>
      )}
    </Panel>
  );
}
