import { keepPreviousData, useQuery } from '@tanstack/react-query';
import { Link } from '@tanstack/react-router';
import { api, reading } from '../../api/client';
import {
  Chip,
  ConfirmRequest,
  Empty,
  Facts,
  Menu,
  Name,
  PagedTable,
  Section,
  SidePanel,
  Time,
  TopicLink,
  type Action,
  type Closable,
  type Column,
  type Tone,
} from '../../components';
import { useParam } from '../../hooks/use-param';
import { curl } from '../../lib/curl';
import { PanelLink, usePanel } from '../events/event-name';
import { useSession } from '../session/session';
import { PublishersPage } from '../topics/publishers-page';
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
    icon: 'pause',
    method: 'POST',
    path: '/v1/schedules/{id}/pause',
    text: 'It will not run until you resume it.',
  },
  Resume: {
    icon: 'play',
    method: 'POST',
    path: '/v1/schedules/{id}/resume',
    text: 'It continues with its next run. Runs missed during the pause are skipped.',
  },
  Delete: {
    icon: 'trash',
    method: 'DELETE',
    path: '/v1/schedules/{id}',
    text: 'A run that is already due is still published. You cannot undo this.',
  },
} as const;

function ask(verb: keyof typeof QUESTIONS, schedule: Schedule): Action {
  const question = QUESTIONS[verb];
  const send = () =>
    question.method === 'POST'
      ? api('POST', question.path, addressOf(schedule))
      : api('DELETE', question.path, addressOf(schedule));
  return {
    label: verb,
    icon: question.icon,
    danger: verb === 'Delete',
    dialog: (close) => (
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
    ),
  };
}

function Actions({ schedule }: { schedule: Schedule }) {
  const edit: Action = {
    label: 'Edit',
    icon: 'edit',
    dialog: (close) => <EditScheduleDialog schedule={schedule} onClose={close} />,
  };
  const pause = ask(schedule.status === 'paused' ? 'Resume' : 'Pause', schedule);
  const { can } = useSession();
  const items = [
    can('manage') && can('publish') && edit,
    can('operate') && pause,
    can('manage') && ask('Delete', schedule),
  ];
  return <Menu label={`Actions of ${schedule.id}`} items={items} />;
}

function NextRuns({ status, nextRuns, timezone, most }: Schedule & { most?: number }) {
  if (status === 'paused') return <Chip tone="warn">paused</Chip>;
  if (nextRuns.length === 0) return <span className="muted">None</span>;
  return <Runs times={nextRuns.slice(0, most)} timezone={timezone} />;
}

function LastRun({ lastRun, lastSkipped }: Schedule) {
  return (
    <>
      {lastRun ? (
        <>
          <Chip tone={TONES[lastRun.status]} title={lastRun.error?.message}>
            {lastRun.status}
          </Chip>{' '}
          <Time value={lastRun.at} relative />
        </>
      ) : (
        <span className="muted">None yet</span>
      )}{' '}
      {lastSkipped && <Chip tone="warn">skipped runs</Chip>}{' '}
    </>
  );
}

const When = ({ cron, everySeconds, timezone }: Schedule) => (
  <Name
    title={everySeconds ? `Every ${everySeconds} s` : <code>{cron}</code>}
    detail={everySeconds ? undefined : timezone}
  />
);

function SchedulePanel({ schedule, onClose }: Closable & { schedule: Schedule }) {
  const { id, topic, tenant, lastRun, lastSkipped } = schedule;
  return (
    <SidePanel
      title={id}
      subtitle="Schedule"
      actions={<Actions schedule={schedule} />}
      onClose={onClose}
    >
      <Facts
        facts={{
          Topic: <TopicLink topic={topic} />,
          Tenant: tenant,
          When: <When {...schedule} />,
          'Last run': <LastRun {...schedule} />,
          Failure: lastRun?.error && (
            <p>
              {lastRun.error.message}{' '}
              <Link to="/topics/$topic/scheduled" params={{ topic }} search={{ status: 'failed' }}>
                See the failed events
              </Link>
            </p>
          ),
          Skipped: lastSkipped && (
            <>
              <Time value={lastSkipped.until} relative />: {SKIPPED[lastSkipped.reason]}.
            </>
          ),
        }}
      />
      <Section title="Next runs, in its zone">
        <div className="small">
          <NextRuns {...schedule} />
        </div>
      </Section>
    </SidePanel>
  );
}

const COLUMNS: Column<Schedule>[] = [
  {
    header: 'Schedule and topic',
    wide: true,
    cell: ({ uid, id, tenant, topic }) => (
      <Name
        title={
          <PanelLink param="schedule" value={uid}>
            {id}
          </PanelLink>
        }
        detail={tenant}
        below={<TopicLink topic={topic} />}
      />
    ),
  },
  {
    header: 'When',
    cell: (schedule) => <When {...schedule} />,
  },
  { header: 'Next run, in its zone', cell: (schedule) => <NextRuns {...schedule} most={1} /> },
  { header: 'Last run', cell: (schedule) => <LastRun {...schedule} /> },
  { header: 'Actions', hideHeader: true, cell: (schedule) => <Actions schedule={schedule} /> },
];

const EXAMPLE = {
  topic: 'orders',
  cron: '0 9 * * *',
  timezone: 'UTC',
  event: { type: 'report.due' },
};

const NoSchedules = () => (
  <Empty
    title="There are no schedules yet."
    icon="clock"
    code={curl('PUT', '/v1/schedules/daily-report', EXAMPLE)}
  >
    A schedule publishes a recurring event, on a cron expression or at an interval.
  </Empty>
);

function Schedules() {
  const [topic] = useParam('topic');
  const [cursor] = useParam('cursor');
  const schedules = useQuery({
    queryKey: [QUERY_KEY, topic, cursor],
    queryFn: reading('/v1/schedules', { query: { topic, cursor, limit: 25 } }),
    placeholderData: keepPreviousData,
  });
  const [openedUid, close] = usePanel('schedule');
  const opened = schedules.data?.data.find(({ uid }) => uid === openedUid);
  return (
    <>
      <PagedTable
        query={schedules}
        what="the schedules"
        label="Schedules"
        columns={COLUMNS}
        rowKey={({ uid }) => uid}
        selectedKey={openedUid}
        empty={topic || cursor ? <Empty title="No schedules found." /> : <NoSchedules />}
      />
      {opened && <SchedulePanel schedule={opened} onClose={close} />}
    </>
  );
}

/** The schedules that the key may see. */
export function SchedulesPage() {
  return (
    <PublishersPage
      title="Schedules"
      action="New schedule"
      dialog={(close) => <ScheduleDialog onClose={close} />}
    >
      <Schedules />
    </PublishersPage>
  );
}
