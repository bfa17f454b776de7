/**
 * The links of an item in a `DeliveryList` and an `OffsetTable`. Only these two classes use them.
 * They are part of the item, so that adding it allocates nothing.
 */
export class ListLinks<Item> {
  list: object | undefined = undefined;
  previousInList: Item | undefined = undefined;
  nextInList: Item | undefined = undefined;
  /** The bytes that the item has added to `DeliveryList.summaryBytes`. */
  bytesInList = 0;
  nextInBucket: Item | undefined = undefined;
}
