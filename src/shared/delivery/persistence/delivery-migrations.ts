import { CreateTenantFence1798243440000 } from '#shared/auth/tenant-fence/persistence/migrations/1798243440000-create-tenant-fence.js';
import { CreateDelivery1798228800002 } from './migrations/1798228800002-create-delivery.js';
import { AddSeekEpochs1798243210002 } from './migrations/1798243210002-add-seek-epochs.js';
import { DropEndpointReports1798243220001 } from './migrations/1798243220001-drop-endpoint-reports.js';
import { AddDelays1798243230000 } from './migrations/1798243230000-add-delays.js';
import { OrderByTenant1798243240000 } from './migrations/1798243240000-order-by-tenant.js';
import { CountExpiredLeases1798243250000 } from './migrations/1798243250000-count-expired-leases.js';
import { DefaultFirstEpoch1798243370000 } from './migrations/1798243370000-default-first-epoch.js';
import { TimeFailingEndpoints1798243470000 } from './migrations/1798243470000-time-failing-endpoints.js';
import { TimeFirstDeliveries1798243560000 } from './migrations/1798243560000-time-first-deliveries.js';
import { AddEndedLeasesAndMoves1798243560001 } from './migrations/1798243560001-add-ended-leases-and-moves.js';
import { DeferOrderedMessages1798243720000 } from './migrations/1798243720000-defer-ordered-messages.js';
import { AddGroupLimits1798244000000 } from './migrations/1798244000000-add-group-limits.js';
import { AddFloods1798244010000 } from './migrations/1798244010000-add-floods.js';
import { AddEarlyEnds1798244020000 } from './migrations/1798244020000-add-early-ends.js';
import { AddBursts1798244020001 } from './migrations/1798244020001-add-bursts.js';
import { AddResults1798244050000 } from './migrations/1798244050000-add-results.js';
import { KeepDebugInfo1798244070000 } from './migrations/1798244070000-keep-debug-info.js';
import { KeepLastErrors1798244070001 } from './migrations/1798244070001-keep-last-errors.js';
import { AddLimitReports1798244030001 } from './migrations/1798244030001-add-limit-reports.js';
import { AddEndpointHolds1798244100001 } from './migrations/1798244100001-add-endpoint-holds.js';
import { KeyLanesByTopic1798244140000 } from './migrations/1798244140000-key-lanes-by-topic.js';

/** The migrations of the engine's tables. */
export const deliveryMigrations = [
  CreateDelivery1798228800002,
  AddSeekEpochs1798243210002,
  DropEndpointReports1798243220001,
  AddDelays1798243230000,
  OrderByTenant1798243240000,
  CountExpiredLeases1798243250000,
  DefaultFirstEpoch1798243370000,
  CreateTenantFence1798243440000,
  TimeFailingEndpoints1798243470000,
  TimeFirstDeliveries1798243560000,
  AddEndedLeasesAndMoves1798243560001,
  DeferOrderedMessages1798243720000,
  AddGroupLimits1798244000000,
  AddFloods1798244010000,
  AddEarlyEnds1798244020000,
  AddBursts1798244020001,
  AddResults1798244050000,
  KeepDebugInfo1798244070000,
  KeepLastErrors1798244070001,
  AddLimitReports1798244030001,
  AddEndpointHolds1798244100001,
  KeyLanesByTopic1798244140000,
];
