export const TARGET: string;
export function contractTypes(contracts: {
  readonly publicCommands: readonly object[];
  readonly domainEvents: readonly object[];
}): Promise<string>;
