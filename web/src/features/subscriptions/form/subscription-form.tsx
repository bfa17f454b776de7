import { useEffect, useRef, type ReactNode } from 'react';
import { Button, Facts, Failure, Panel } from '../../../components';
import { useLinkedControl } from '../../labels/message';
import { DeliveryPanel } from './delivery-panel';
import { FilterPanel } from './filter-panel';
import { IdentityPanel } from './identity-panel';
import { ALL_TENANTS, NAME, TOPICS } from './model/common-settings';
import { SettingField } from './setting-field';
import type { Form } from './use-form';
import './form.css';

const labelsOf = (settings: Form['settings']) => settings.map(({ label }) => label).join(', ');

function verdictOf({ settings, unchanged, missing, faults, failure, check, save }: Form): string {
  if (save.isPending) return 'Saving…';
  if (unchanged) return 'Nothing has changed.';
  const faulty = settings.filter(({ path }) => faults[path]);
  if (faulty.length > 0) return `To correct: ${labelsOf(faulty)}.`;
  const other = Object.values(faults).find(Boolean);
  if (other) return other;
  if (missing.length > 0) return `Still needed: ${labelsOf(missing)}.`;
  if (failure) return '';
  return check.pending ? 'Checking…' : 'The settings are valid.';
}

interface SubscriptionFormProps {
  form: Form;
  /** A link that leaves the form. */
  cancel: ReactNode;
  /** Replaces the report of a failure. */
  conflict?: ReactNode;
}

/** The form that creates or changes a subscription of any kind. */
export function SubscriptionForm({ form, cancel, conflict }: SubscriptionFormProps) {
  const { stored, save, submits } = form;
  const element = useRef<HTMLFormElement>(null);
  useEffect(() => {
    element.current?.querySelector<HTMLElement>('[aria-invalid=true], .field-error')?.focus();
  }, [submits]);
  useLinkedControl();
  return (
    <form
      ref={element}
      className="subscription-form stack"
      noValidate
      onSubmit={(event) => {
        event.preventDefault();
        form.submit();
      }}
    >
      <div className="form-columns">
        <div className="stack">
          {stored ? (
            <Panel
              title="Basics"
              description="For another kind, topic or tenant, create another subscription."
            >
              <Facts
                facts={{
                  Kind: stored.kind,
                  Topic: !stored.topics && stored.topic,
                  Tenant: stored.tenant,
                }}
              />
              <div className="form-grid">
                <SettingField form={form} setting={NAME} />
                {form.settings.includes(TOPICS) && <SettingField form={form} setting={TOPICS} />}
                {form.settings.includes(ALL_TENANTS) && (
                  <SettingField form={form} setting={ALL_TENANTS} />
                )}
              </div>
            </Panel>
          ) : (
            <IdentityPanel form={form} />
          )}
          <DeliveryPanel form={form} />
        </div>
        <FilterPanel form={form} />
      </div>
      <div className="form-actions panel stack">
        {conflict || (
          <Failure
            error={form.failure}
            title={save.isError ? 'Could not save.' : 'Could not check the settings.'}
          />
        )}
        <div className="row">
          <Button type="submit" variant="primary" busy={save.isPending || form.unchanged}>
            {stored ? 'Save changes' : 'Create subscription'}
          </Button>
          {cancel}
          <output className="muted small">{verdictOf(form)}</output>
        </div>
      </div>
    </form>
  );
}
