import { useQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import { reading } from '../../../api/client';
import { Loaded, Notice, Panel, TextView } from '../../../components';

/** The form that had the focus is gone. */
const takeFocus = (link: HTMLElement | null) => link?.focus();

/** Reports a new webhook, with the secret that its receiver needs. */
export function NewSecret({ id }: { id: string }) {
  const query = useQuery({
    queryKey: ['new-secret', id],
    queryFn: reading('/v1/subscriptions/{id}/secret', { params: { id } }),
    gcTime: 0,
  });
  return (
    <>
      <Notice tone="good" title={`The webhook ${id} is active.`} />
      <Panel
        title="Signing secret"
        description="Give it to the receiver, which checks each request's signature with it."
      >
        <Loaded query={query} what="the secret">
          {({ secrets }) => <TextView label="Secret" text={secrets[0]!.secret} />}
        </Loaded>
        <div>
          <Link ref={takeFocus} className="button primary" to="/subscriptions/$id" params={{ id }}>
            Open the subscription
          </Link>
        </div>
      </Panel>
    </>
  );
}
