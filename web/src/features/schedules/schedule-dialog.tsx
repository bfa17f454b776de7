import { useQuery } from '@tanstack/react-query';
import { api, getWithETag, requireNew, type Schemas, type Tagged } from '../../api/client';
import { explain } from '../../api/explain';
import {
  ConfirmRequest,
  Dialog,
  JsonEditor,
  Loaded,
  Notice,
  SelectField,
  TextField,
  type Closable,
} from '../../components';
import { useDraft } from '../../hooks/use-draft';
import { useDryRun } from '../../hooks/use-dry-run';
import { readJson } from '../../lib/json';
import { Message } from '../labels/message';
import { useSession } from '../session/session';
import { addressOf, QUERY_KEY, Runs, type Schedule } from './schedule';

const PATH = '/v1/schedules/{id}';

const MISSED: Record<Schedule['missed'], string> = {
  latest: 'Publish the latest run',
  all: 'Publish every run',
  skip: 'Publish none',
};

const draftOf = (stored?: Schedule) => ({
  id: stored?.id ?? '',
  tenant: stored?.tenant ?? '',
  topic: stored?.topic ?? '',
  cron: String(stored?.everySeconds ?? stored?.cron ?? ''),
  timezone: stored?.timezone ?? Intl.DateTimeFormat().resolvedOptions().timeZone,
  missed: stored?.missed ?? 'latest',
  event: JSON.stringify(stored?.event ?? { data: {} }, null, 2),
});
type Draft = ReturnType<typeof draftOf>;

const isInterval = (text: string) => /^\s*\d+\s*$/.test(text);

function requestOf({ id, tenant, event, cron, timezone, ...settings }: Draft) {
  const times = isInterval(cron) ? { everySeconds: Number(cron) } : { cron, timezone };
  const body = { ...settings, ...times, event: readJson(event).value } as Schemas['ScheduleBody'];
  return { ...addressOf({ id, tenant }), body };
}

function Preview({ draft }: { draft: Draft }) {
  const request = requestOf(draft);
  const isComplete = draft.id && draft.topic && draft.cron && request.body.event;
  const { data, error } = useDryRun('schedule', isComplete ? request : undefined, (input, signal) =>
    api('PUT', PATH, { ...input, query: { ...input.query, dryRun: true }, signal }),
  );
  if (error)
    return (
      <Notice tone="warn">
        <Message text={explain(error)} topic={draft.topic} />
      </Notice>
    );
  if (!data?.nextRuns.length) return null;
  return (
    <Notice title={`The next runs, in ${data.timezone}`}>
      <Runs times={data.nextRuns} timezone={data.timezone} />
    </Notice>
  );
}

/** Creates a schedule, or changes the stored one if nobody else has done so meanwhile. */
export function ScheduleDialog({ stored, onClose }: Closable & { stored?: Tagged<Schedule> }) {
  const { tenant } = useSession();
  const { draft, field } = useDraft(draftOf(stored?.body));
  async function send() {
    if (!stored) await requireNew(`The schedule ${draft.id}`, api('GET', PATH, addressOf(draft)));
    await api('PUT', PATH, { ...requestOf(draft), headers: stored && { 'if-match': stored.etag } });
  }
  return (
    <ConfirmRequest
      wide
      title={stored ? `Edit ${draft.id}` : 'New schedule'}
      action="Save the schedule"
      disabled={readJson(draft.event).value === undefined}
      send={send}
      changes={QUERY_KEY}
      onClose={onClose}
    >
      <div className="columns">
        {!stored && <TextField label="Id" required {...field('id')} />}
        <TextField label="Topic" required {...field('topic')} />
        {!stored && tenant === null && (
          <TextField label="Tenant" placeholder="None" {...field('tenant')} />
        )}
      </div>
      <div className="columns">
        <TextField
          label="Cron expression or seconds"
          required
          placeholder="0 9 * * MON-FRI"
          hint="Minute, hour, day, month and weekday. Or an interval, such as 90."
          {...field('cron')}
        />
        {!isInterval(draft.cron) && (
          <TextField
            label="Time zone"
            required
            hint="Such as Europe/Berlin."
            {...field('timezone')}
          />
        )}
        <SelectField label="After downtime" {...field('missed')} options={MISSED} />
      </div>
      <JsonEditor
        label="Event"
        rows={5}
        hint="Its type, partitionkey and data. Each run gets its own id and time."
        {...field('event')}
      />
      <Preview draft={draft} />
    </ConfirmRequest>
  );
}

/** Opens the present version of a schedule, which may be newer than the list. */
export function EditScheduleDialog({ schedule, onClose }: Closable & { schedule: Schedule }) {
  const version = useQuery({
    queryKey: ['schedule-version', schedule.uid],
    queryFn: ({ signal }) => getWithETag(PATH, { ...addressOf(schedule), signal }),
    staleTime: Infinity,
    gcTime: 0,
  });
  if (version.data) return <ScheduleDialog stored={version.data} onClose={onClose} />;
  return (
    <Dialog wide title={`Edit ${schedule.id}`} onClose={onClose}>
      <Loaded query={version} what="the schedule" />
    </Dialog>
  );
}
