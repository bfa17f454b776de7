import type {
  SubscriptionInput,
  SubscriptionPatch,
  SubscriptionView,
} from '#model/subscriptions/subscription-shapes.js';
import {
  subscriptionKinds,
  type SubscriptionKind,
} from '#model/subscriptions/subscription-state.js';
import { patchBatch } from './batch-definition.js';
import { mergePatch } from './merge-patch.js';
import { UnknownKind } from './subscription.errors.js';
import { patchWebhook } from './webhook/webhook-definition.js';

/**
 * Applies a JSON Merge Patch (RFC 7396) to a subscription as a caller reads it. The result is the
 * body of a PUT, in which null selects the default. Secrets stay hidden in it, so a patch can do
 * nothing with them that a PUT cannot.
 */
export function applyPatch(present: SubscriptionView, patch: SubscriptionPatch): SubscriptionInput {
  const { start, filter, transform, queue, webhook, batch } = patch;
  return {
    ...present,
    ...patch,
    ...patchTopics(present, patch),
    start,
    filter: filter === undefined ? present.filter : mergePatch(present.filter, filter),
    transform:
      transform === undefined ? present.transform : patchTransform(present.transform, transform),
    queue: queue === undefined ? present.queue : queue && patchQueue(present.queue, queue),
    webhook: patchWebhook(present.webhook, webhook),
    batch: patchBatch(present.batch, batch),
  } as SubscriptionInput;
}

/** A view has `topic` beside `topics`, but a definition has only one of them. */
function patchTopics(
  present: SubscriptionView,
  { topic, topics = present.topics }: SubscriptionPatch,
) {
  if (topics === undefined) return { topic: topic ?? present.topic };
  return { topic: topic === present.topic ? undefined : topic, topics };
}

/** A template is replaced whole, because its nulls are values. */
function patchTransform(present: unknown, patch: SubscriptionPatch['transform']): unknown {
  const merged = mergePatch(present, patch);
  return patch?.body ? { ...(merged as object), body: patch.body } : merged;
}

function patchQueue(
  present: SubscriptionView['queue'],
  patch: NonNullable<SubscriptionPatch['queue']>,
): object {
  const merged = mergePatch(present, patch) as typeof patch;
  // `mergePatch` removes these nulls, which would bring the default limits back.
  const retry = { ...merged.retry };
  for (const name of ['maxAttempts', 'maxLostLeases'] as const)
    if (patch.retry?.[name] === null) retry[name] = null;
  return { ...merged, retry };
}

/** @throws UnknownKind */
export function requireKind(kind: string): SubscriptionKind {
  const known = subscriptionKinds.find((each) => each === kind);
  if (known === undefined) throw new UnknownKind(kind, subscriptionKinds);
  return known;
}
