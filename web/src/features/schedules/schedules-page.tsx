import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import { api } from '../../api/client';
import {
  Badge,
  ConfirmRequest,
  DialogButton,
  Empty,
  Loaded,
  PageHeader,
  Pager,
  Panel,
  SearchField,
  Table,
  Time,
  TopicLink,
  type Column,
  type Tone,
} from '../../components';
import { useParam } from '../../hooks/use-param';
import { NeedsScope } from '../session/needs-scope';
import { useSession } from '../session/session';
import { addressOf, QUERY_KEY, Runs, type Schedule } from './schedule';
import { EditScheduleDialog, ScheduleDialog } from './schedule-dialog';

const TONES: Record<NonNullable<Schedule['lastRun']>['status'], Tone> = {
  waiting: 'neutral',
  published: 'good',
  failed: 'bad',
  cancelled: 'warn',
};

const SKIPPED: Record<NonNullable<Schedule['lastSkipped']>['reason'], string> = {
  missed: 'Millrace could not publish in time',
  changed: 'it was changed or paused while it caught up',
};

const QUESTIONS = {
  Pause: {
    method: 'POST',
    path: '/v1/schedules/{id}/pause',
    text: 'It has no runs until you resume it.',
  },
  Resume: {
    method: 'POST',
    path: '/v1/schedules/{id}/resume',
    text: 'It continues with its next run, and does not make up for the pause.',
  },
  Delete: {
    method: 'DELETE',
    path: '/v1/schedules/{id}',
    text: 'A run that is already due is still published. You cannot undo this.',
  },
} as const;

function Ask({ verb, schedule }: { verb: keyof typeof QUESTIONS; schedule: Schedule }) {
  const question = QUESTIONS[verb];
  const send = () =>
    question.method === 'POST'
      ? api('POST', question.path, addressOf(schedule))
      : api('DELETE', question.path, addressOf(schedule));
  return (
    <DialogButton
      dialog={(close) => (
        <ConfirmRequest
          title={`${verb} ${schedule.id}?`}
          action={`${verb} the schedule`}
          danger={verb === 'Delete'}
          send={send}
          changes={QUERY_KEY}
          onClose={close}
        >
          <p>{question.text}</p>
        </ConfirmRequest>
      )}
    >
      {verb}
    </DialogButton>
  );
}

function Actions({ schedule }: { schedule: Schedule }) {
  return (
    <div className="row">
      {useSession().can('publish') && (
        <DialogButton
          dialog={(close) => <EditScheduleDialog schedule={schedule} onClose={close} />}
        >
          Edit
        </DialogButton>
      )}
      <Ask verb={schedule.status === 'paused' ? 'Resume' : 'Pause'} schedule={schedule} />
      <Ask verb="Delete" schedule={schedule} />
    </div>
  );
}

function NextRuns({ status, nextRuns, timezone }: Schedule) {
  if (status === 'paused') return <Badge tone="warn">paused</Badge>;
  if (nextRuns.length === 0) return <span className="muted">None</span>;
  return (
    <div className="small">
      <Runs times={nextRuns} timezone={timezone} />
    </div>
  );
}

function LastRun({ lastRun, lastSkipped, topic }: Schedule) {
  return (
    <>
      {lastRun ? (
        <span className="nowrap">
          <Badge tone={TONES[lastRun.status]}>{lastRun.status}</Badge>{' '}
          <Time value={lastRun.at} relative />
        </span>
      ) : (
        <span className="muted">None yet</span>
      )}
      {lastRun?.error && (
        <div className="muted small">
          {lastRun.error.message}{' '}
          <Link to="/topics/$topic/scheduled" params={{ topic }} search={{ status: 'failed' }}>
            See the failed events
          </Link>
        </div>
      )}
      {lastSkipped && (
        <div className="muted small">
          It skipped runs <Time value={lastSkipped.until} relative />: {SKIPPED[lastSkipped.reason]}
          .
        </div>
      )}
    </>
  );
}

const COLUMNS: Column<Schedule>[] = [
  {
    header: 'Id',
    cell: ({ id, tenant }) => (
      <>
        <strong className="whole-words">{id}</strong>
        {tenant && <div className="muted small">of {tenant}</div>}
      </>
    ),
  },
  { header: 'Topic', cell: ({ topic }) => <TopicLink topic={topic} /> },
  {
    header: 'When',
    cell: ({ cron, timezone }) => (
      <div className="whole-words">
        <code>{cron}</code>
        <div className="muted small">{timezone}</div>
      </div>
    ),
  },
  { header: 'Next runs, in its zone', cell: (schedule) => <NextRuns {...schedule} /> },
  { header: 'Last run', cell: (schedule) => <LastRun {...schedule} /> },
  { header: 'Actions', hideHeader: true, cell: (schedule) => <Actions schedule={schedule} /> },
];

function Schedules() {
  const [topic] = useParam('topic');
  const [cursor] = useParam('cursor');
  const schedules = useQuery({
    queryKey: [QUERY_KEY, topic, cursor],
    queryFn: ({ signal }) =>
      api('GET', '/v1/schedules', { query: { topic, cursor, limit: 25 }, signal }),
    placeholderData: keepPreviousData,
  });
  return (
    <Panel>
      <div className="toolbar">
        <SearchField
          label="Of the topic"
          param="topic"
          placeholder="Filter by a topic’s whole name"
        />
      </div>
      <Loaded query={schedules} what="the schedules">
        {({ data }) => (
          <Table
            label="Schedules"
            columns={COLUMNS}
            rows={data}
            rowKey={({ uid }) => uid}
            empty={
              <Empty
                title={
                  topic || cursor ? 'There are no such schedules.' : 'There are no schedules yet.'
                }
              />
            }
          />
        )}
      </Loaded>
      <Pager nextCursor={schedules.data?.nextCursor} />
    </Panel>
  );
}

/** The schedules that the key may see. To write one, it must also be able to publish. */
export function SchedulesPage() {
  const { can } = useSession();
  return (
    <>
      <PageHeader
        title="Schedules"
        description="A schedule publishes an event again and again, at the times of a cron expression."
        actions={
          can('manage') &&
          can('publish') && (
            <DialogButton variant="primary" dialog={(close) => <ScheduleDialog onClose={close} />}>
              New schedule
            </DialogButton>
          )
        }
      />
      <NeedsScope scope="manage">
        <Schedules />
      </NeedsScope>
    </>
  );
}
