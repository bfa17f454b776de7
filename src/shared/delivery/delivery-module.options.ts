import type { Type } from '@nestjs/common';
import type { DeadLettersAdded } from '#kafka/contracts/backlog.contracts.js';
import type { EventContract } from '#kafka/contracts/contract.js';
import type { DeliveryRequests, KindRequests } from '#kafka/contracts/delivery-requests.js';
import type { SubscriptionState } from '#kafka/contracts/subscriptions.contracts.js';
import type { KindOptions } from '#shared/subscriptions/subscription-kit.module.js';
import type { CreateSubscriber, DeliveryEngine } from './engine/delivery-engine.js';
import type {
  DeliveryListener,
  DeliveryPolicies,
  DeliveryTargets,
  PullPolicy,
} from './engine/ports.js';

/** A listener that also reports the state of the engine. */
export interface DeliveryReporter extends DeliveryListener {
  watch(engine: DeliveryEngine): void;
}

/** Events are sent to a receiver. */
export interface PushMode {
  /** Defines how to send an event; one of `providers`. */
  readonly targets: Type<DeliveryTargets>;
  /** Receives the result of each attempt; one of `providers`. */
  readonly reporter: Type<DeliveryReporter>;
}

/** Workers ask for events, with PullDelivery. */
export interface PullMode {
  /** Defines when workers get events; one of `providers`. */
  readonly policies: Type<DeliveryPolicies<PullPolicy>>;
}

/** Runs the subscribers of a kind. */
export interface DeliveryMode {
  /** Whether one process owns all partitions of a topic; default false. */
  readonly wholeTopics?: boolean;
  readonly createSubscriber: CreateSubscriber;
  /** Called once, before the engine starts. */
  watch(engine: DeliveryEngine): void;
  /** Called after the engine has stopped. */
  close?(): Promise<void>;
}

/** Returns the stats of a subscription, in the format of its kind. */
export interface StatsSource {
  execute(subscription: SubscriptionState, ownEventsOnly?: boolean): Promise<object>;
}

/** What distinguishes one delivery kind from another. */
export interface DeliveryModuleOptions extends Pick<
  KindOptions,
  'module' | 'kind' | 'healthReported' | 'controllers' | 'providers'
> {
  /** The requests that the module answers. */
  readonly requests: KindRequests & DeliveryRequests;
  readonly stats: Type<StatsSource>;
  /** The domain event that announces new dead letters. */
  readonly deadLettersAdded: EventContract<DeadLettersAdded>;
  /** How subscribers get their events. */
  readonly mode: PushMode | PullMode;
}

/** Nest injection tokens within one delivery module. */
export const DELIVERY_OPTIONS = Symbol('DeliveryModuleOptions');
export const DELIVERY_MODE = Symbol('DeliveryMode');
export const DELIVERY_POLICIES = Symbol('DeliveryPolicies');
export const DELIVERY_REPORTER = Symbol('DeliveryReporter');
export const DELIVERY_STATS = Symbol('DeliveryStats');

/** Nest injection token of the engine's limits. Tests use smaller ones. */
export const DELIVERY_LIMITS = Symbol('DeliveryLimits');
