export type Suite = 'quick' | 'gate' | 'kafka' | 'slow' | 'clients' | 'console';

/** Test files that run with the same settings. */
export interface Pass {
  readonly name: string;
  readonly takes: (path: string) => boolean;
  readonly workers: number;
  readonly env?: Readonly<Record<string, string>>;
  readonly isRepeat?: true;
}

export const passes: Readonly<Record<Exclude<Suite, 'kafka' | 'clients'>, readonly Pass[]>>;
export function suiteOf(path: string): Suite;
export function isInGate(path: string): boolean;
export function dependsOnLayout(path: string): boolean;
export function dependsOnBroker(path: string): boolean;
export function testFiles(folder?: string): string[];
export function withoutGrouped(paths: readonly string[]): string[];
