import { useMutation, useQuery, useQueryClient } from '@tanstack/react-query';
import { useId, useState, type ReactNode } from 'react';
import { api, type Schemas } from '../../api/client';
import {
  Button,
  Confirm,
  ConfirmRequest,
  Dialog,
  Empty,
  Failure,
  Loading,
  type Closable,
} from '../../components';
import { useSetParams } from '../../hooks/use-param';
import { plural } from '../../lib/format';
import { NeedsScope } from '../session/needs-scope';
import { useSession } from '../session/session';
import { postRetry } from '../subscriptions/detail/actions/use-operation';
import type { GroupDetails, GroupTopic } from './group';

/** Shows its children to a key that may see groups. @param what "the map" */
export function NeedsGroups({ what, children }: { what: string; children: ReactNode }) {
  const { seesGroups } = useSession();
  return (
    <NeedsScope to="inspect">
      {seesGroups ? (
        children
      ) : (
        <Empty title={`This key is not allowed to see ${what}.`}>
          That needs a key without a tenant, and without a limit on subscriptions.
        </Empty>
      )}
    </NeedsScope>
  );
}

/** Sends a request for each item. One failure does not stop the others, and is thrown at the end. */
async function forAll<Item, Result>(items: readonly Item[], send: (item: Item) => Promise<Result>) {
  const results = await Promise.allSettled(items.map(send));
  return results.map((result) => {
    if (result.status === 'rejected') throw result.reason;
    return result.value;
  });
}

/** Reads the figures of groups and of their queues again. */
function useRefresh(): () => Promise<unknown> {
  const client = useQueryClient();
  return () =>
    Promise.all(
      ['activity', 'delivery', 'subscriptions'].map((key) =>
        client.invalidateQueries({ queryKey: [key] }),
      ),
    );
}

interface RequestProps {
  label: string;
  send: () => Promise<unknown>;
  small?: boolean;
  title?: string;
}

function RequestButton({ label, send, ...button }: RequestProps) {
  const request = useMutation({ mutationFn: send, onSettled: useRefresh() });
  return (
    <>
      <Button busy={request.isPending} onClick={() => request.mutate()} {...button}>
        {label}
      </Button>
      {request.error && (
        <Dialog title="The request has failed" onClose={request.reset}>
          <Failure error={request.error} />
        </Dialog>
      )}
    </>
  );
}

/** Mutes or unmutes a group or a pattern, if the key may. */
export function MuteButton({ id, muted, small }: { id: string; muted: boolean; small?: boolean }) {
  const { can, topics } = useSession();
  if (!can('operate') || topics) return null;
  const path = `/v1/activity/groups/{group}/${muted ? 'unmute' : 'mute'}` as const;
  return (
    <RequestButton
      label={muted ? 'Unmute' : 'Mute'}
      title="A muted group raises no notification and no alert. Its queues keep theirs."
      small={small}
      send={() => api('POST', path, { params: { group: id } })}
    />
  );
}

const queuesOf = (topics: readonly GroupTopic[]) => topics.flatMap(({ queues }) => queues);

/** Counts the dead letters of several queues, and retries the counted ones. */
function RetryAllDialog({ topics, onClose }: Closable & { topics: readonly GroupTopic[] }) {
  const count = useQuery({
    queryKey: ['retry-count', useId()],
    queryFn: () =>
      forAll(queuesOf(topics), async ({ id }) => {
        const counted = await postRetry(id, { state: 'dead', dryRun: true });
        return { ...(counted as Schemas['DeadLetterCountView']), id };
      }),
    // The number must not change unless the user asks.
    staleTime: Infinity,
    gcTime: 0,
  });
  const counts = count.data?.filter(({ total }) => total > 0) ?? [];
  const request = useMutation({
    mutationFn: () => forAll(counts, ({ id, confirmation }) => postRetry(id, { confirmation })),
    onSettled: useRefresh(),
  });
  const setParams = useSetParams();
  function onSuccess([first]: unknown[]) {
    onClose();
    setParams({ operation: (first as Schemas['OperationView']).id });
  }
  const total = counts.reduce((sum, each) => sum + each.total, 0);
  return (
    <Confirm
      title="Retry the dead letters of all topics"
      action={count.data ? `Retry ${plural(total, 'dead letter')}` : 'Retry'}
      disabled={total === 0}
      busy={request.isPending}
      error={count.error ?? request.error}
      onConfirm={() => request.mutate(undefined, { onSuccess })}
      onClose={onClose}
    >
      {count.isFetching && <Loading what="the count" />}
      {count.data && (
        <p>
          Millrace counted {plural(total, 'dead letter')} in {plural(counts.length, 'topic')}. Only
          these are retried, each with a fresh set of attempts. They run when the service takes jobs
          from its queues.
        </p>
      )}
    </Confirm>
  );
}

/** Retries, pauses and resumes all queues of a service at once, and mutes its group. */
export function GroupActions({ id, muted, owner, topics, deadLetters }: GroupDetails) {
  const { can } = useSession();
  // The dialog must outlast its button, which goes with the last dead letter or in an outage.
  const [retried, setRetried] = useState<GroupTopic[]>();
  const [pausing, setPausing] = useState<GroupTopic['queues']>();
  const refresh = useRefresh();
  if (!can('operate') || owner === 'millrace') return null;
  const queues = queuesOf(topics);
  const change = (verb: 'pause' | 'resume', some: typeof queues) => () =>
    forAll(some, (queue) =>
      api('POST', `/v1/subscriptions/{id}/${verb}`, { params: { id: queue.id } }),
    );
  const paused = queues.filter(({ state }) => state === 'paused');
  const running = queues.filter(({ state }) => state !== 'paused' && state !== 'disabled');
  return (
    <>
      {Boolean(deadLetters) && (
        <Button
          variant="primary"
          aria-haspopup="dialog"
          onClick={() => setRetried(topics.filter((each) => each.deadLetters))}
        >
          Retry all dead letters
        </Button>
      )}
      {retried && <RetryAllDialog topics={retried} onClose={() => setRetried(undefined)} />}
      {paused.length > 0 && <RequestButton label="Resume" send={change('resume', paused)} />}
      {running.length > 0 && (
        <Button aria-haspopup="dialog" onClick={() => setPausing(running)}>
          Pause
        </Button>
      )}
      {pausing && (
        <ConfirmRequest
          title={`Pause ${id}?`}
          action={`Pause ${plural(pausing.length, 'queue')}`}
          send={() => change('pause', pausing)().finally(refresh)}
          changes="activity"
          onClose={() => setPausing(undefined)}
        >
          <p>
            Within a second, the service stops getting the events of these queues. They wait until
            you resume it.
          </p>
        </ConfirmRequest>
      )}
      {/* A mute of an id with a star would be a pattern, and could silence all groups. */}
      {!id.includes('*') && (muted || topics.some(({ since }) => since)) && (
        <MuteButton id={id} muted={muted} />
      )}
    </>
  );
}
