/** How tests find and compile the sources. */
import { readFileSync } from 'node:fs';

const swcrc = JSON.parse(readFileSync(new URL('../../../.swcrc', import.meta.url), 'utf8'));

/** The build's compiler options, but for specs too, which the build leaves out. */
export const swcOptions = { ...swcrc, $schema: undefined, exclude: [], swcrc: false };

/** Patterns of imports, and their sources below the root, without the extension. */
export const aliases = {
  '^#((?:engine|kafka|kits|lib|model|modules|platform)/.*)\\.js$': 'src/$1',
  '^@millrace/kafka-protocol/(.*)\\.js$': 'packages/kafka-protocol/src/$1',
  '^millrace-broker$': 'packages/broker/src/index',
  '^@millrace/client$': 'packages/client/src/index',
  '^@millrace/client/(webhooks|outbox|inbox)$': 'packages/client/src/$1',
  '^@millrace/nest$': 'packages/nest/src/index',
  '^@millrace/nest/kafka$': 'packages/nest/src/kafka',
  '^millrace/testing$': 'packages/testing/src/index',
};

const patterns = Object.entries(aliases).map(([pattern, path]) => [new RegExp(pattern), path]);

/** The source of an import that has an alias. */
export function sourceOf(specifier) {
  const found = patterns.find(([pattern]) => pattern.test(specifier));
  return found && specifier.replace(...found);
}
