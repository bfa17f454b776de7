import { Injectable } from '@nestjs/common';

import type { FilterExpression } from '#kafka/contracts/subscriptions.contracts.js';
import type { Principal } from '#shared/auth/principal.js';
import { parseStart } from '#shared/subscriptions/positions/start-position.js';
import { patchBatch, type BatchInput } from '../domain/batch-definition.js';
import { mergePatch } from '../domain/merge-patch.js';
import { patchQueue, type QueueInput } from '../domain/queue-definition.js';
import { currentFilter, type Subscription } from '../domain/subscription.js';
import { patchWebhook, type WebhookInput } from '../domain/webhook/webhook-definition.js';
import { ChangeSubscription, type WriteOptions } from './change-subscription.js';

/** A JSON Merge Patch of a subscription: undefined keeps a field, null removes it. */
export interface SubscriptionPatch {
  readonly name?: string | null;
  readonly topic?: string;
  readonly kind?: string;
  readonly tenant?: string | null;
  readonly allTenants?: boolean | null;
  readonly raw?: boolean | null;
  readonly start?: unknown;
  readonly filter?: FilterExpression | null;
  readonly recordHeaders?: readonly string[] | null;
  readonly queue?: QueueInput | null;
  readonly webhook?: WebhookInput | null;
  readonly batch?: BatchInput | null;
}

/** Changes only the given fields (RFC 7396). Filter and settings are merged with present ones. */
@Injectable()
export class PatchSubscription {
  constructor(private readonly changeSubscription: ChangeSubscription) {}

  /** @throws PositionInvalid, and the errors of ChangeSubscription */
  execute(
    principal: Principal,
    id: string,
    patch: SubscriptionPatch,
    options: WriteOptions,
  ): Promise<Subscription> {
    const { topic, kind, tenant, filter, recordHeaders, queue, webhook, batch } = patch;
    const start = patch.start === undefined ? undefined : parseStart(patch.start);
    return this.changeSubscription.execute(principal, id, {
      identity: { topic, kind, tenant, start },
      name: patch.name,
      allTenants: patch.allTenants === null ? false : patch.allTenants,
      raw: patch.raw === null ? false : patch.raw,
      filterOf: (present) => merged(currentFilter(present), filter),
      recordHeaders: recordHeaders === null ? [] : recordHeaders,
      settingsOf: {
        queue: (present) => patchQueue(present, queue),
        webhook: (present) => patchWebhook(present, webhook),
        batch: (present) => patchBatch(present, batch),
      },
      ...options,
    });
  }
}

const merged = (
  present: FilterExpression | null,
  patch: FilterExpression | null | undefined,
): FilterExpression | null =>
  patch === undefined ? present : (mergePatch(present, patch) as FilterExpression | null);
