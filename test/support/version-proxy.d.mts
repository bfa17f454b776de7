type Versions = Readonly<Record<number, readonly [oldest: number, newest: number]>>;

export const REDPANDA: Versions;

export function startVersionProxy(
  target: string,
  offered?: Versions,
): Promise<{ address: string; stop(): Promise<void> }>;
