import { attributeFault } from './attribute-rules.js';
import {
  isKnownAttribute,
  noExtensions,
  type ExtensionValue,
  type KnownAttribute,
  type PlainEvent,
} from './cloud-event.js';
import type { EventData } from './event-data.js';
import { AttributeMissing } from './event.errors.js';

/** Collects the attributes of one event and checks each against CloudEvents' rules. */
export class EventBuilder {
  private readonly known: Partial<Record<KnownAttribute, string>> = {};
  private others: Record<string, ExtensionValue> | undefined;

  /** @throws EventError if the name or the value breaks a rule */
  set(name: string, value: unknown): void {
    const fault = attributeFault(name, value);
    if (fault !== undefined) throw fault;
    this.keep(name, value as ExtensionValue);
  }

  /** Adds an attribute read from a topic; omits it if it breaks a rule. */
  offer(name: string, value: unknown): void {
    if (attributeFault(name, value, true) === undefined) this.keep(name, value as ExtensionValue);
  }

  /** Sets a known attribute if it is not set yet. */
  fallback(name: KnownAttribute, value: string): void {
    this.known[name] ??= value;
  }

  get(name: KnownAttribute): string | undefined {
    return this.known[name];
  }

  get extensions(): Readonly<Record<string, ExtensionValue>> {
    return this.others ?? noExtensions;
  }

  /** @throws AttributeMissing if id, source, type or specversion is missing */
  build(data?: EventData): PlainEvent {
    const { id, source, type, specversion, subject, time } = this.known;
    const { datacontenttype, dataschema, partitionkey, tenant } = this.known;
    if (id === undefined) throw missing('id');
    if (source === undefined) throw missing('source');
    if (type === undefined) throw missing('type');
    if (specversion === undefined) throw missing('specversion');
    return {
      specversion: '1.0',
      id,
      source,
      type,
      subject,
      time,
      datacontenttype,
      dataschema,
      partitionkey,
      tenant,
      extensions: this.extensions,
      data,
    };
  }

  /** Adds an attribute that is known to be valid. */
  keep(name: string, value: ExtensionValue): void {
    if (isKnownAttribute(name)) this.known[name] = value as string;
    else (this.others ??= {})[name] = value;
  }
}

const missing = (attribute: string): AttributeMissing =>
  new AttributeMissing(`The required attribute "${attribute}" is missing.`, { attribute });
