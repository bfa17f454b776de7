import type { TopicPartition } from '#model/log/log-record.js';
import type { OffsetToCommit, PartitionGroupListener } from '../../event-log.js';
import { LogUnavailable } from '../../log.errors.js';
import type { JoinResponse, MemberAssignment, ActiveMember } from '../coordinator-client.js';
import type { GroupRequests } from '../group-member.js';
import { decodeSubscription, encodeAssignment } from '../member-metadata.js';
import type { MemberStatus } from '../member-status.js';

/** Blocks callers while it is shut. */
class Gate {
  private opened: Promise<void> = Promise.resolve();
  open: () => void = () => undefined;

  shut(): void {
    this.opened = new Promise((resolve) => {
      this.open = resolve;
    });
  }

  async pass(): Promise<void> {
    await this.opened;
  }
}

/**
 * A coordinator in memory with one member. It returns each status in `next` once, then `member`. A
 * sync returns the partitions in `assigns`.
 */
export class FakeGroup implements GroupRequests {
  readonly joins: { readonly memberId: string; readonly owned: readonly TopicPartition[] }[] = [];
  readonly left: string[] = [];
  readonly commits: ActiveMember[] = [];
  readonly joinGate = new Gate();
  hangUps = 0;
  heartbeats = 0;
  assigns: readonly TopicPartition[] = [];
  /** It does not respond. */
  silent = false;
  generation = 0;
  /** The member leads a group without others. */
  isAlone = false;
  readonly next = {
    join: [] as MemberStatus[],
    sync: [] as MemberStatus[],
    heartbeat: [] as MemberStatus[],
    commit: [] as MemberStatus[],
  };
  private ids = 0;
  private breakOff: (error: Error) => void = () => undefined;

  async join(memberId: string, metadata: Buffer): Promise<JoinResponse> {
    this.assertNotSilent();
    this.joins.push({ memberId, owned: decodeSubscription(metadata).owned });
    await Promise.race([
      this.joinGate.pass(),
      new Promise<never>((_, reject) => {
        this.breakOff = reject;
      }),
    ]);
    const status = this.next.join.shift() ?? 'member';
    const given = memberId === '' ? `member-${(this.ids += 1)}` : memberId;
    if (status === 'member') this.generation += 1;
    const members = this.isAlone ? [{ memberId: given, metadata }] : undefined;
    return { status, memberId: given, generation: this.generation, members };
  }

  async sync(
    _member: ActiveMember,
    _assignments: readonly MemberAssignment[],
  ): Promise<{ readonly status: MemberStatus; readonly assignment: Buffer }> {
    this.assertNotSilent();
    const status = this.next.sync.shift() ?? 'member';
    return { status, assignment: encodeAssignment(this.assigns) };
  }

  async heartbeat(): Promise<MemberStatus> {
    this.assertNotSilent();
    this.heartbeats += 1;
    return this.next.heartbeat.shift() ?? 'member';
  }

  async commit(member: ActiveMember, _offsets: readonly OffsetToCommit[]): Promise<MemberStatus> {
    this.assertNotSilent();
    this.commits.push(member);
    return this.next.commit.shift() ?? 'member';
  }

  async leave(memberId: string): Promise<void> {
    this.left.push(memberId);
    this.assertNotSilent();
  }

  disconnect(): void {
    this.hangUps += 1;
    this.breakOff(new LogUnavailable('hung up'));
  }

  close(): void {
    this.disconnect();
  }

  private assertNotSilent(): void {
    if (this.silent) throw new LogUnavailable('silent');
  }
}

/** Records the calls of a member. Revocations wait at the gate. */
export class FakeListener implements PartitionGroupListener {
  readonly calls: string[] = [];
  readonly gate = new Gate();

  onAssigned(partitions: readonly TopicPartition[]): void {
    this.note('assigned', partitions);
  }

  async onRevoked(partitions: readonly TopicPartition[]): Promise<void> {
    this.note('revoking', partitions);
    await this.gate.pass();
    this.note('revoked', partitions);
  }

  onLost(partitions: readonly TopicPartition[]): void {
    this.note('lost', partitions);
  }

  private note(what: string, partitions: readonly TopicPartition[]): void {
    this.calls.push(`${what} ${partitions.map(({ partition }) => partition).join()}`);
  }
}
