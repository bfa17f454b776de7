import { useMutation } from '@tanstack/react-query';
import {
  Confirm,
  confirming,
  deleteAction,
  DialogButton,
  Empty,
  Facts,
  Failure,
  Id,
  Loaded,
  Menu,
  PageHeader,
  Panel,
  Time,
  type Closable,
} from '../../components/portable';
import { DeliveryList } from '../deliveries/delivery-list';
import { isPattern } from '../model/type-patterns';
import { hrefOf, navigate } from '../route';
import { api, useSession } from '../session';
import { EndpointDialog } from './endpoint-dialog';
import { Figures } from './figures';
import { shortTitleOf, useEndpoints, useShowChange, type Endpoint } from './queries';
import { RetryDialog } from './retry-dialog';
import { SecretPanel } from './secret-panel';
import { eventsOf, isStopped, StatusChip } from './status';
import { TestDialog } from './test-dialog';
import { Trouble } from './trouble';

const CRUMBS = <a href={hrefOf('/')}>Endpoints</a>;

function DeleteDialog({ endpoint, onClose }: Closable & { endpoint: Endpoint }) {
  const { id, url } = endpoint;
  const showChange = useShowChange();
  const remove = useMutation({
    mutationFn: () => api('DELETE', '/v1/portal/endpoints/{id}', { params: { id } }),
    async onSuccess() {
      await showChange(id, null);
      navigate(hrefOf('/'), { replace: true });
    },
  });
  return (
    <Confirm
      danger
      title="Delete this endpoint?"
      action="Delete endpoint"
      {...confirming(remove)}
      onClose={onClose}
    >
      <p>
        <code>{url}</code> will get no more events. Its secret, its deliveries and any events still
        waiting for it are lost. To stop it for a while, pause it instead.
      </p>
    </Confirm>
  );
}

function Details({ endpoint }: { endpoint: Endpoint }) {
  const { id, limited, eventTypes, createdAt } = endpoint;
  const types = eventTypes && (
    <ul className="type-list">
      {eventTypes.map((type) => (
        <li key={type}>
          <a
            className="mono"
            href={hrefOf('/event-types', isPattern(type) ? { q: type.slice(0, -1) } : { type })}
          >
            {type}
          </a>
        </li>
      ))}
    </ul>
  );
  return (
    <Panel title="Details">
      <Facts
        facts={{
          'Listens to': types ?? eventsOf(endpoint),
          Note:
            limited &&
            'Some event types cannot reach this endpoint. Edit it, and choose its events again.',
          Created: <Time value={createdAt} zoned />,
          ID: <Id value={id} label="Copy the endpoint's ID" />,
        }}
      />
    </Panel>
  );
}

function Found({ endpoint }: { endpoint: Endpoint }) {
  const { id, url } = endpoint;
  const { readOnly } = useSession();
  const showChange = useShowChange();
  const pause = useMutation({
    mutationFn: () => api('POST', '/v1/portal/endpoints/{id}/pause', { params: { id } }),
    onSuccess: (changed) => showChange(id, changed),
  });
  const actions = !readOnly && (
    <>
      <DialogButton
        icon="edit"
        dialog={(close) => <EndpointDialog endpoint={endpoint} onClose={close} />}
      >
        Edit
      </DialogButton>
      <DialogButton
        variant="primary"
        icon="send"
        dialog={(close) => <TestDialog endpoint={endpoint} onClose={close} />}
      >
        Send test event
      </DialogButton>
      <Menu
        label="More actions"
        items={[
          {
            label: 'Retry failed events',
            icon: 'replay',
            dialog: (close) => <RetryDialog endpoint={endpoint} onClose={close} />,
          },
          !isStopped(endpoint) && {
            label: 'Pause',
            icon: 'pause',
            onAction: () => pause.mutate(),
          },
          deleteAction((close) => <DeleteDialog endpoint={endpoint} onClose={close} />),
        ]}
      />
    </>
  );
  return (
    <>
      <PageHeader
        title={shortTitleOf(endpoint)}
        crumbs={CRUMBS}
        badges={<StatusChip endpoint={endpoint} />}
        description={<Id value={url} label="Copy the URL" />}
        actions={actions}
      />
      <Failure error={pause.error} />
      <Trouble endpoint={endpoint} />
      <Figures id={id} />
      <div className="with-aside">
        <div className="endpoint-aside">
          <SecretPanel id={id} />
          <Details endpoint={endpoint} />
        </div>
        <DeliveryList endpoint={id} />
      </div>
    </>
  );
}

/** One endpoint: its health, its deliveries, its secret, and all that the customer can do to it. */
export function EndpointPage({ id }: { id: string }) {
  return (
    <Loaded query={useEndpoints()} what="the endpoint">
      {({ all }) => {
        const endpoint = all.find((each) => each.id === id);
        if (endpoint) return <Found endpoint={endpoint} />;
        return (
          <>
            <PageHeader title="Endpoint" crumbs={CRUMBS} />
            <Empty icon="webhook" title="This endpoint does not exist">
              Somebody may have deleted it.
            </Empty>
          </>
        );
      }}
    </Loaded>
  );
}
