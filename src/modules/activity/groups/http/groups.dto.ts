import { OptionalField, OptionalText } from '#lib/http/fields.js';
import { SortedQuery } from '#lib/http/page-query.js';
import * as s from '#lib/json/schema.js';
import * as sample from '#model/samples.js';
import { groupStates, type GroupState } from '../domain/group-progress.js';
import { groupList, groupOwners, groupSchema, type GroupView } from '../domain/group-view.js';

/** A stuck group, for the examples of routes. */
export const groupExample: GroupView = {
  id: 'shipping-server',
  topic: 'orders',
  owner: 'other',
  state: 'stuck',
  message:
    'Events wait, and it has stopped committing in partition 0. A handler may keep failing on one event.',
  since: sample.at,
  muted: false,
  members: 1,
  lag: 20,
  lagSeconds: 310,
  lagTrend: 'growing',
  losesAt: null,
  stoppedAt: [{ partition: 0, offset: 41 }],
};

/** The response of GET /v1/activity/groups. */
export const groupListSchema = s.page(groupSchema, {
  total: s.integer('The length of the whole list.'),
  omissions: s.array(s.string(), 'Sentences on what may be missing, and why.'),
});

/** The query of GET /v1/activity/groups. */
export class GroupsQuery extends SortedQuery {
  @OptionalField(s.choice(Object.keys(groupList.columns), { default: 'id' }))
  readonly sort: keyof typeof groupList.columns = 'id';

  @OptionalText(255, "A part of the group's id, in any case.")
  readonly q?: string;

  @OptionalText(249, 'Only the groups of this topic.')
  readonly topic?: string;

  @OptionalField(s.choice(groupStates, 'Only the groups in this state.'))
  readonly state?: GroupState;

  @OptionalField(
    s.choice(groupOwners, { default: 'other', description: "`millrace` lists Millrace's own." }),
  )
  readonly owner: GroupView['owner'] = 'other';
}
