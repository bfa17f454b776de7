import type { ResponseOf } from '@millrace/client';
import { useMutation } from '@tanstack/react-query';
import { useState } from 'react';
import {
  Button,
  CodeBlock,
  Confirm,
  confirming,
  CopyButton,
  DialogButton,
  Failure,
  Panel,
  Section,
  SelectField,
  SidePanel,
  TabPanels,
  Time,
  type Closable,
} from '../../components/portable';
import { useRotation } from '../../hooks/use-once';
import { RECEIVERS } from '../model/receivers';
import { api, useSession } from '../session';

type Secret = ResponseOf<'POST', '/v1/portal/endpoints/{id}/secret/reveal'>['secrets'][number];

/** By their seconds. */
const OVERLAPS = {
  0: 'Immediately',
  3600: 'In 1 hour',
  86400: 'In 24 hours',
  604800: 'In 7 days',
};

function RotateDialog(props: Closable & { id: string; onRotated: (all: Secret[]) => void }) {
  const { body, overlap } = useRotation();
  const rotate = useMutation({
    mutationFn: () =>
      api('POST', '/v1/portal/endpoints/{id}/secret/rotate', { params: { id: props.id }, body }),
    onSuccess({ secrets }) {
      props.onRotated(secrets);
      props.onClose();
    },
  });
  const atOnce = overlap.value === '0';
  return (
    <Confirm
      title="Rotate the signing secret"
      action="Rotate secret"
      danger={atOnce}
      {...confirming(rotate)}
      onClose={props.onClose}
    >
      <SelectField
        label="The current secret expires"
        options={OVERLAPS}
        {...overlap}
        hint={
          atOnce
            ? 'Your server will reject requests until it has the new secret. Use this after a leak.'
            : 'Until then, requests are signed with both secrets, so you can switch at any time.'
        }
      />
    </Confirm>
  );
}

function VerifyPanel({ onClose }: Closable) {
  const programs = Object.entries(RECEIVERS).map(([language, { install, code }]) => [
    language,
    <div key={language} className="stack">
      <Section title="Install">
        <CodeBlock label="Install the library" code={install} />
      </Section>
      <Section title="Receive">
        <CodeBlock label="Verify a request" code={code} />
      </Section>
    </div>,
  ]);
  return (
    <SidePanel title="Verify signatures" onClose={onClose}>
      <p>
        Anybody can call your URL, so check the signature of each request. It follows{' '}
        <a href="https://www.standardwebhooks.com/" target="_blank" rel="noreferrer">
          Standard Webhooks
        </a>
        , which has libraries for many languages. These programs read the signing secret from the
        variable <code>WEBHOOK_SECRET</code>.
      </p>
      <TabPanels label="Language" tabs={Object.fromEntries(programs)} />
    </SidePanel>
  );
}

/** An endpoint's signing secret. The page asks for it only when the customer does. */
export function SecretPanel({ id }: { id: string }) {
  const { readOnly } = useSession();
  const [secrets, setSecrets] = useState<Secret[]>();
  const reveal = useMutation({
    mutationFn: () => api('POST', '/v1/portal/endpoints/{id}/secret/reveal', { params: { id } }),
    onSuccess: (answer) => setSecrets(answer.secrets),
  });
  const [newest, ...previous] = secrets ?? [];
  return (
    <Panel title="Signing secret" description="Use it to verify that a request is genuine.">
      <div className="secret">
        <code>{newest?.secret ?? 'whsec_••••••••••••••••••••'}</code>
        {newest && <CopyButton text={newest.secret} label="Copy the secret" />}
      </div>
      {previous.map(({ secret, expiresAt }) => (
        <p key={secret} className="muted small">
          The previous secret that ends in <code>{secret.slice(-6)}</code> works until{' '}
          <Time value={expiresAt} zoned />.
        </p>
      ))}
      <Failure error={reveal.error} />
      {readOnly && <p className="muted small">Read-only access does not show the secret.</p>}
      <div className="row">
        {!readOnly && (
          <>
            <Button
              small
              icon="eye"
              busy={reveal.isPending}
              onClick={() => (newest ? setSecrets(undefined) : reveal.mutate())}
            >
              {newest ? 'Hide' : 'Reveal'}
            </Button>
            <DialogButton
              small
              icon="replay"
              dialog={(close) => <RotateDialog id={id} onRotated={setSecrets} onClose={close} />}
            >
              Rotate
            </DialogButton>
          </>
        )}
        <DialogButton small icon="code" dialog={(close) => <VerifyPanel onClose={close} />}>
          Verify
        </DialogButton>
      </div>
    </Panel>
  );
}
