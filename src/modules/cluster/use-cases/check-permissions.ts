import { Injectable } from '@nestjs/common';

import { describePermission, type Permission } from '#kafka/client/inspect/read-permissions.js';
import { ClusterReadings } from '../readings/cluster-readings.js';

/** A permission that Kafka does not grant. */
export interface MissingPermission extends Permission {
  /** False for Write on an adopted topic, which only publishing needs. */
  readonly isRequired: boolean;
  readonly detail: string;
}

/** Lists the permissions that Millrace's Kafka user lacks, for itself and for the catalog's topics. */
@Injectable()
export class CheckPermissions {
  constructor(private readonly readings: ClusterReadings) {}

  /** @throws LogUnavailable */
  async execute(): Promise<{ missing: MissingPermission[]; isComplete: boolean }> {
    const { missing, isComplete, adopted } = await this.readings.permissions.get();
    const described = missing.map((permission) => ({
      ...permission,
      isRequired: !adopted.has(permission.name) || permission.operations.join() !== 'Write',
      detail: describePermission(permission),
    }));
    return { missing: described, isComplete };
  }
}
