/** A partition's number, after its topic if the subscription has several. */
export const partitionName = ({
  topic,
  partition,
}: {
  topic?: string;
  partition: number;
}): string => (topic ? `${topic}/${partition}` : String(partition));
