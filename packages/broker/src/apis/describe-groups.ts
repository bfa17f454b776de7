import { ErrorCode } from '@millrace/kafka-protocol/error-codes.js';
import { describeGroupsApi } from '@millrace/kafka-protocol/messages/describe-groups.js';
import type { Group } from '../groups/group.js';
import { NOTHING } from '../no-bytes.js';
import { api } from './api.js';
import { firstOccurrence } from './duplicates.js';

/** DescribeGroups: an unknown group is Dead and, from version 6 on, an error (KIP-1043). */
export const describeGroups = api({
  ...describeGroupsApi,
  versions: '0-6',
  handle({ groups }, { broker, version }) {
    return {
      groups: groups.filter(firstOccurrence()).map((groupId) => {
        const group = broker.groups.find(groupId);
        if (group) return describe(group);
        const isError = version >= 6;
        return {
          errorCode: isError ? ErrorCode.GROUP_ID_NOT_FOUND : ErrorCode.NONE,
          errorMessage: isError ? `Group ${groupId} not found.` : null,
          groupId,
          groupState: 'Dead',
          protocolType: '',
          protocolData: '',
          members: [],
        };
      }),
    };
  },
});

function describe(group: Group) {
  const isStable = group.state === 'Stable';
  return {
    errorCode: ErrorCode.NONE,
    groupId: group.id,
    groupState: group.state,
    protocolType: group.protocolType ?? '',
    protocolData: isStable ? (group.protocolName ?? '') : '',
    members: group.roster.all().map((member) => ({
      memberId: member.id,
      groupInstanceId: member.groupInstanceId,
      clientId: member.clientId,
      clientHost: member.clientHost,
      memberMetadata: isStable ? member.metadataFor(group.protocolName) : NOTHING,
      memberAssignment: isStable ? member.assignment : NOTHING,
    })),
  };
}
