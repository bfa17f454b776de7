/** Turns the public contracts into the types of `@millrace/nest/kafka`. */
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import generate, { astToString } from 'openapi-typescript';

/** The generated file. */
export const TARGET = join(
  import.meta.dirname,
  '../packages/nest/src/kafka/contracts.generated.ts',
);

const object = (properties, description) => ({
  type: 'object',
  description,
  properties,
  required: Object.keys(properties),
});
const byName = (contracts, schemaOf) =>
  object(Object.fromEntries(contracts.map((contract) => [contract.name, schemaOf(contract)])));
const namesOf = (contracts) => `[\n${contracts.map(({ name }) => `    "${name}",\n`).join('')}]`;

/** The text of the generated file. */
export async function contractTypes({ publicCommands, domainEvents }) {
  // Many commands reply with the same long shape. The later ones refer to the first.
  const replyOf = ({ name, replySchema }) => {
    const first = publicCommands.find((other) => isDeepStrictEqual(other.replySchema, replySchema));
    const $ref = `#/components/schemas/Commands/properties/${first.name}/properties/reply`;
    return first.name === name ? replySchema : { $ref };
  };
  const schemas = {
    Commands: byName(publicCommands, (command) =>
      object({ request: command.schema, reply: replyOf(command) }, command.description),
    ),
    DomainEvents: byName(domainEvents, ({ schema, description }) => ({ ...schema, description })),
  };
  // As text, because the generator changes the document that it gets.
  const document = JSON.stringify({
    openapi: '3.1.0',
    info: { title: 'Contracts', version: '1' },
    components: { schemas },
  });
  const options = { defaultNonNullable: false, emptyObjectsUnknown: true, immutable: true };
  return `/**
 * \`npm run generate\` generates this file from the public contracts. Do not edit it.
 */
export const commandNames = ${namesOf(publicCommands)} as const;
export const domainEventNames = ${namesOf(domainEvents)} as const;
export type Commands = components["schemas"]["Commands"];
export type DomainEvents = components["schemas"]["DomainEvents"];
${astToString(await generate(document, options))}`;
}
