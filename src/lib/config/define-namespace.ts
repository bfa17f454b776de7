import { registerAs } from '@nestjs/config';
import { Variables, type Environment } from './variables.js';

/** A namespace whose factory reads an environment, and then applies the overrides. */
export const defineNamespace = <Settings extends object>(
  name: string,
  read: (variables: Variables, env: Environment) => Settings,
) =>
  registerAs(
    name,
    (env: Environment = process.env, overrides: Partial<Settings> = {}): Settings => ({
      ...read(new Variables(env), env),
      ...overrides,
    }),
  );
