import type { ErrorCode } from '@millrace/kafka-protocol/error-codes.js';
import { NOTHING } from '../no-bytes.js';
import { OBJECT_BYTES } from './group-memory.js';
import {
  failedJoin,
  failedSync,
  type JoinRequest,
  type JoinResult,
  type Protocol,
  type Reply,
  type SyncResult,
} from './messages.js';

/** Memory of a protocol besides its name and metadata. */
const PROTOCOL_BYTES = 200;

/** Approximate memory for what a member sends about itself. Ids are mostly ASCII. */
export function bytesOf({
  groupInstanceId,
  clientId,
  protocols,
}: Pick<JoinRequest, 'groupInstanceId' | 'clientId' | 'protocols'>): number {
  return protocols.reduce(
    (sum, { name, metadata }) => sum + PROTOCOL_BYTES + name.length + metadata.length,
    OBJECT_BYTES + (groupInstanceId?.length ?? 0) + clientId.length,
  );
}

/** A member of a group, with its waiting requests. */
export class Member {
  groupInstanceId: string | null;
  clientId: string;
  clientHost: string;
  sessionTimeoutMs: number;
  rebalanceTimeoutMs: number;
  protocols: readonly Protocol[];
  assignment: Buffer = NOTHING;
  /** Set while a join waits for other members. */
  awaitingJoin: Reply<JoinResult> | undefined;
  /** Set while a sync waits for the leader's assignments. */
  awaitingSync: Reply<SyncResult> | undefined;
  /** Cancels the running session timer. */
  cancelSession: () => void = () => undefined;

  constructor(
    readonly id: string,
    request: JoinRequest,
  ) {
    this.groupInstanceId = request.groupInstanceId;
    this.clientId = request.clientId;
    this.clientHost = request.clientHost;
    this.sessionTimeoutMs = request.sessionTimeoutMs;
    this.rebalanceTimeoutMs = request.rebalanceTimeoutMs;
    this.protocols = request.protocols;
  }

  /** Approximate memory. */
  get bytes(): number {
    return bytesOf(this) + this.id.length + this.assignment.length;
  }

  get isStatic(): boolean {
    return this.groupInstanceId !== null;
  }

  /** Takes over the metadata of a repeated join. */
  update(request: JoinRequest): void {
    this.protocols = request.protocols;
    this.sessionTimeoutMs = request.sessionTimeoutMs;
    this.rebalanceTimeoutMs = request.rebalanceTimeoutMs;
    this.clientId = request.clientId;
    this.clientHost = request.clientHost;
  }

  /** Ends the member's waiting requests with an error. */
  rejectRequests(error: ErrorCode): void {
    this.awaitingJoin?.(failedJoin(error, this.id));
    this.awaitingSync?.(failedSync(error));
    this.awaitingJoin = undefined;
    this.awaitingSync = undefined;
  }

  metadataFor(protocol: string | null): Buffer {
    return this.protocols.find(({ name }) => name === protocol)?.metadata ?? NOTHING;
  }

  /** Whether the protocols are the same ones, in order, with the same metadata. */
  hasSameProtocols(protocols: readonly Protocol[]): boolean {
    return (
      protocols.length === this.protocols.length &&
      protocols.every(({ name, metadata }, i) => {
        const own = this.protocols[i];
        return own !== undefined && own.name === name && own.metadata.equals(metadata);
      })
    );
  }
}

/** The stored state of a group. */
export interface StoredGeneration {
  readonly generation: number;
  readonly protocolType: string | null;
  readonly protocol: string | null;
  readonly leaderId: string | null;
  readonly stateSince: number;
  readonly members: readonly Member[];
}
