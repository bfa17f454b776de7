import type { CloudEvent } from '../cloud-event.js';
import { shapeEvent, type Transform } from './transform.js';

interface Topic {
  readonly name: string;
  readonly customerTransform?: Transform | null;
}

/** The state table of the catalog's topics. */
interface Topics {
  values(): Iterable<Topic>;
  onChange(listener: (uid: string, topic: Topic | undefined) => void): unknown;
}

/** Applies each topic's `customerTransform` to every reader that has a tenant (ADR 247). */
export class CustomerViews {
  /** A deleted topic keeps its entry, because its readers may end later. */
  private readonly byTopic = new Map<string, Transform>();
  private readonly attached = new WeakMap<object, object>();

  /** It follows the table from now on, so create it once. */
  constructor(topics: Topics) {
    const follow = ({ name, customerTransform }: Topic): void => {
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
  attachTo<State extends { readonly tenant: string | null }>(state: State): State {
    if (state.tenant === null) return state;
    // With the new field last, V8 gives each copy a shape of its own, which takes 600 bytes more.
    if (!this.attached.has(state))
      this.attached.set(state, { hiddenFields: this.byTopic, ...state });
    return this.attached.get(state) as State;
  }
}
