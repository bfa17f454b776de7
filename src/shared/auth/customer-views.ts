import type { CloudEvent } from '#common/events/cloud-event.js';
import { shapeEvent, type Transform } from '#common/events/transform/transform.js';
import type { TopicState } from '#kafka/contracts/catalog.contracts.js';
import type { SubscriptionState } from '#kafka/contracts/subscriptions.contracts.js';
import type { StateTable } from '#kafka/transport/state/state-table.js';

/** Applies each topic's `customerTransform` to every reader that has a tenant (ADR 247). */
export class CustomerViews {
  /** A deleted topic keeps its entry, because its readers may end later. */
  private readonly byTopic = new Map<string, Transform>();
  private readonly attached = new WeakMap<SubscriptionState, SubscriptionState>();

  /** It follows the table from now on, so create it once. */
  constructor(topics: Pick<StateTable<TopicState>, 'values' | 'onChange'>) {
    const follow = ({ name, customerTransform }: TopicState): void => {
      if (customerTransform) this.byTopic.set(name, customerTransform);
      else this.byTopic.delete(name);
    };
    for (const topic of topics.values()) follow(topic);
    topics.onChange((_, topic) => topic && follow(topic));
  }

  /** Whether any topic hides fields. */
  get isInUse(): boolean {
    return this.byTopic.size > 0;
  }

  /** An event of a topic, as a tenant may see it. @param tenant null: the operator, who sees all */
  show(tenant: string | null, topic: string, event: CloudEvent): CloudEvent {
    return tenant === null ? event : shapeEvent(this.byTopic.get(topic), event);
  }

  /** Gives a tenant's subscription its `hiddenFields`. The same state gives the same object. */
  attachTo<State extends SubscriptionState>(state: State): State {
    if (state.tenant === null) return state;
    if (!this.attached.has(state))
      this.attached.set(state, { ...state, hiddenFields: this.byTopic });
    return this.attached.get(state) as State;
  }
}
