import { CreateTenantFence1798588800004 } from '#kits/auth/tenant-fence/persistence/migrations/1798588800004-create-tenant-fence.js';
import { CreateDelivery1798588800002 } from './migrations/1798588800002-create-delivery.js';
import { FollowConsumerGroups1798588800200 } from './migrations/1798588800200-follow-consumer-groups.js';
import { RenameRowStates1798588800222 } from './migrations/1798588800222-rename-row-states.js';
import { KeepOneLetter1798588800232 } from './migrations/1798588800232-keep-one-letter.js';
import { ConvertEarlyRows1798588800234 } from './migrations/1798588800234-convert-early-rows.js';
import { StoreLaneOrder1798588800250 } from './migrations/1798588800250-store-lane-order.js';
import { CarryHandledOffsets1798588800260 } from './migrations/1798588800260-carry-handled-offsets.js';
import { ResendRanges1798588800280 } from './migrations/1798588800280-resend-ranges.js';

/** The migrations of the engine's tables. */
export const deliveryMigrations = [
  CreateDelivery1798588800002,
  CreateTenantFence1798588800004,
  FollowConsumerGroups1798588800200,
  RenameRowStates1798588800222,
  KeepOneLetter1798588800232,
  ConvertEarlyRows1798588800234,
  StoreLaneOrder1798588800250,
  CarryHandledOffsets1798588800260,
  ResendRanges1798588800280,
];
