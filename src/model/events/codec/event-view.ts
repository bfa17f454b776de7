import { ByteRange } from '../byte-range.js';
import {
  attributeOf,
  contentTypeOf,
  knownAttributes,
  noExtensions,
  plainEvent,
  type CloudEvent,
  type ExtensionValue,
  type KnownAttribute,
} from '../cloud-event.js';
import type { EventData } from '../event-data.js';

/** Valid text: a string, or UTF-8 that nobody has decoded yet. */
export type StoredText = string | ByteRange;

/** Valid extensions, in the order in which the formats write them. */
export type StoredExtensions = Readonly<Record<string, ExtensionValue | ByteRange>>;

/** The known attributes of an event, in the order of `knownAttributes`. */
export type StoredAttributes = (StoredText | undefined)[];

/** The index of each known attribute in `StoredAttributes`. */
export const indexOf = Object.fromEntries(
  knownAttributes.map((name, index) => [name, index]),
) as Readonly<Record<KnownAttribute, number>>;

const decoded = (extensions: StoredExtensions): CloudEvent['extensions'] =>
  Object.fromEntries(
    Object.entries(extensions).map(([name, value]) => [
      name,
      value instanceof ByteRange ? value.toString() : value,
    ]),
  );

/** An event whose attributes stay in the bytes of its record until somebody asks for them. */
export class EventView implements CloudEvent {
  private decodedExtensions: CloudEvent['extensions'] | undefined;

  /**
   * @param stored has all required attributes
   * @param isWithheld see `isWithheld`
   */
  constructor(
    readonly stored: Readonly<StoredAttributes>,
    readonly storedExtensions: StoredExtensions,
    readonly data: EventData | undefined,
    readonly isWithheld = false,
  ) {}

  get specversion(): '1.0' {
    return '1.0';
  }
  get id(): string {
    return this.text(indexOf.id)!;
  }
  get source(): string {
    return this.text(indexOf.source)!;
  }
  get type(): string {
    return this.text(indexOf.type)!;
  }
  get subject(): string | undefined {
    return this.text(indexOf.subject);
  }
  get time(): string | undefined {
    return this.text(indexOf.time);
  }
  get datacontenttype(): string | undefined {
    return this.text(indexOf.datacontenttype);
  }
  get dataschema(): string | undefined {
    return this.text(indexOf.dataschema);
  }
  get partitionkey(): string | undefined {
    return this.text(indexOf.partitionkey);
  }
  get tenant(): string | undefined {
    return this.text(indexOf.tenant);
  }

  get extensions(): CloudEvent['extensions'] {
    if (this.storedExtensions === noExtensions) return noExtensions;
    return (this.decodedExtensions ??= decoded(this.storedExtensions));
  }

  private text(index: number): string | undefined {
    const value = this.stored[index];
    return typeof value === 'object' ? value.toString() : value;
  }
}

/**
 * Whether an event's record has another key than its headers name. They may then be copied from
 * another tenant's event, so no tenant gets it until its topic trusts them.
 */
export const isWithheld = (event: CloudEvent): boolean =>
  event instanceof EventView && event.isWithheld;

/** Whether a reader may see an event. @param tenant null: the reader sees all tenants */
export const isShownTo = (tenant: string | null, event: CloudEvent): boolean =>
  tenant === null || (event.tenant === tenant && !isWithheld(event));

/** An event without its data, and so without the content type that the data implies. It decodes nothing. */
export const withoutData = (event: CloudEvent): CloudEvent =>
  event instanceof EventView
    ? new EventView(event.stored, event.storedExtensions, undefined, event.isWithheld)
    : { ...plainEvent(event), data: undefined };

/** Like `attributeOf` for the attribute with an index in `knownAttributes`, but decodes nothing. */
export function storedAt(event: CloudEvent, index: number): StoredText | undefined {
  const value = event instanceof EventView ? event.stored[index] : event[knownAttributes[index]!];
  return value === undefined && index === indexOf.datacontenttype ? contentTypeOf(event) : value;
}

const indexes: ReadonlyMap<string, number> = new Map(Object.entries(indexOf));

/** Like `attributeOf`, but decodes no known attribute. */
export function storedAttribute(event: CloudEvent, name: string): StoredText | undefined {
  const index = indexes.get(name);
  return index === undefined ? attributeOf(event, name) : storedAt(event, index);
}

/** An event's extensions, without decoding them. */
export const storedExtensionsOf = (event: CloudEvent): StoredExtensions =>
  event instanceof EventView ? event.storedExtensions : event.extensions;
