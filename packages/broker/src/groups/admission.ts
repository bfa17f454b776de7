import { ErrorCode } from '@millrace/kafka-protocol/error-codes.js';
import type { Member } from './member.js';
import type { JoinRequest, Membership, SyncRequest, GroupState } from './messages.js';
import type { Generation } from './replies.js';

/** The parts of a group that the checks need. */
export interface GroupView extends Generation {
  readonly state: GroupState;
}

/** Whether the group accepts a join, whoever sends it. */
export function joinError(group: GroupView, request: JoinRequest): ErrorCode {
  if (group.state === 'Dead') return ErrorCode.COORDINATOR_NOT_AVAILABLE;
  if (request.protocolType === '' || request.protocols.length === 0) {
    return ErrorCode.INCONSISTENT_GROUP_PROTOCOL;
  }
  if (group.state === 'Empty') return ErrorCode.NONE;
  const fits =
    request.protocolType === group.protocolType && group.roster.supports(request.protocols);
  return fits ? ErrorCode.NONE : ErrorCode.INCONSISTENT_GROUP_PROTOCOL;
}

/** Whether a member exists and is not fenced by a static member with the same instance id. */
export function memberError(
  { roster }: GroupView,
  member: Omit<Membership, 'generationId'>,
): ErrorCode {
  const current = roster.idOfInstance(member.groupInstanceId);
  if (member.groupInstanceId !== null && current === undefined) return ErrorCode.UNKNOWN_MEMBER_ID;
  if (current !== undefined && current !== member.memberId) return ErrorCode.FENCED_INSTANCE_ID;
  return roster.has(member.memberId) ? ErrorCode.NONE : ErrorCode.UNKNOWN_MEMBER_ID;
}

/** Whether a member belongs to the current generation. */
export function generationError(group: GroupView, membership: Membership): ErrorCode {
  if (group.state === 'Dead') return ErrorCode.COORDINATOR_NOT_AVAILABLE;
  const error = memberError(group, membership);
  if (error !== ErrorCode.NONE) return error;
  return membership.generationId === group.generationId
    ? ErrorCode.NONE
    : ErrorCode.ILLEGAL_GENERATION;
}

/** Whether a member may send or fetch assignments now. */
export function syncError(group: GroupView, request: SyncRequest): ErrorCode {
  const error = generationError(group, request);
  if (error !== ErrorCode.NONE) return error;
  const typeDiffers = request.protocolType !== null && request.protocolType !== group.protocolType;
  const nameDiffers = request.protocolName !== null && request.protocolName !== group.protocolName;
  if (typeDiffers || nameDiffers) return ErrorCode.INCONSISTENT_GROUP_PROTOCOL;
  return group.state === 'PreparingRebalance' ? ErrorCode.REBALANCE_IN_PROGRESS : ErrorCode.NONE;
}

/**
 * Whether a client may commit offsets: a member of the current generation, or anyone while the
 * group is empty. In a transaction, also a client without a membership, or during a rebalance's
 * end.
 */
export function commitError(
  group: GroupView,
  membership: Membership,
  inTransaction: boolean,
): ErrorCode {
  if (group.state === 'Dead') return ErrorCode.COORDINATOR_NOT_AVAILABLE;
  const { generationId, memberId, groupInstanceId } = membership;
  if (group.state === 'Empty' && generationId < 0) return ErrorCode.NONE;
  if (generationId < 0 && memberId === '' && groupInstanceId === null) {
    return inTransaction ? ErrorCode.NONE : ErrorCode.UNKNOWN_MEMBER_ID;
  }
  const error = generationError(group, membership);
  if (error !== ErrorCode.NONE || inTransaction) return error;
  return group.state === 'CompletingRebalance' ? ErrorCode.REBALANCE_IN_PROGRESS : ErrorCode.NONE;
}

/** Whether a member that rejoins starts a new generation, or only receives the current one. */
export function needsRebalance(group: GroupView, member: Member, request: JoinRequest): boolean {
  switch (group.state) {
    case 'CompletingRebalance':
      return !member.hasSameProtocols(request.protocols);
    case 'Stable':
      return group.roster.leaderId === member.id || !member.hasSameProtocols(request.protocols);
    case 'Dead':
    case 'Empty':
    case 'PreparingRebalance':
      return true;
  }
}
