import { Ajv, type Options } from 'ajv';
import addFormatsModule from 'ajv-formats';
import { createRequire } from 'node:module';

import { allContracts } from '#kafka/contracts/index.js';
import { headerNames } from '#kafka/transport/wire/headers.js';
import { asyncApiDocument, type AsyncApiMessage } from './asyncapi-document.js';

const schema = createRequire(import.meta.url)('@asyncapi/specs/schemas/3.0.0.json') as object;

function newAjv(options: Options): Ajv {
  const ajv = new Ajv({ strict: false, ...options });
  addFormatsModule.default(ajv);
  return ajv;
}

/** Every `$ref` in a document. */
const refsIn = (value: unknown): string[] =>
  [...JSON.stringify(value).matchAll(/"\$ref":"([^"]+)"/g)].map(([, ref]) => ref ?? '');

/** Resolves a local reference (RFC 6901). */
const resolve = (document: object, ref: string): unknown =>
  ref
    .slice(2)
    .split('/')
    .reduce<unknown>(
      (node, part) => (node as Record<string, unknown> | undefined)?.[part],
      document,
    );

describe('the AsyncAPI document', () => {
  const document = asyncApiDocument('acme.');
  const { messages, schemas } = document.components;

  it('matches the schema of AsyncAPI 3.0, and would not with an error', () => {
    const validate = newAjv({ meta: false, validateSchema: false }).compile(schema);
    expect(validate(document) || validate.errors).toBe(true);
    expect(validate({ ...document, channels: { x: { adress: 'misspelt' } } })).toBe(false);
  });

  it('has only valid references', () => {
    expect(refsIn(document).filter((ref) => resolve(document, ref) === undefined)).toEqual([]);
  });

  it('has the public commands and the domain events, and names no other contract', () => {
    const named = allContracts.filter(({ name }) => JSON.stringify(document).includes(name));
    const shown = allContracts.filter(
      (each) => each.kind === 'event' || (each.kind === 'request' && each.access === 'public'),
    );
    expect(named).toEqual(shown);
    expect(Object.keys(document.operations).sort()).toEqual(shown.map(({ name }) => name));
  });

  it("has this installation's full topic names", () => {
    for (const name of Object.keys(document.operations))
      expect(document.channels[name]?.address).toBe(`acme.${name}`);
    expect(JSON.stringify(document)).not.toContain('millrace.');
  });

  it("gives a command's scope, errors and replies", () => {
    const channel = '#/channels/catalog.topic.get.v1.reply';
    expect(document.operations['catalog.topic.get.v1']).toMatchObject({
      'x-scopes': expect.arrayContaining(['manage']),
      'x-error-codes': expect.arrayContaining(['AUTH.KEY_MISSING', 'CATALOG.TOPIC_NOT_FOUND']),
      reply: {
        messages: [
          { $ref: `${channel}/messages/catalog.topic.get.v1.reply` },
          { $ref: `${channel}/messages/failure` },
        ],
      },
    });
  });

  it('shares a named schema, and gives no title to two different ones', () => {
    expect(messages['catalog.topic.put.v1.reply']?.payload).toHaveProperty('$ref');
    const titles = [...JSON.stringify(document.components).matchAll(/"title":"(\w+)"/g)].map(
      ([, title]) => title,
    );
    expect(titles.filter((title, at) => titles.indexOf(title) !== at)).toEqual([]);
  });

  // AsyncAPI's parser accepts any example.
  describe('has examples that', () => {
    const ajv = newAjv({ allErrors: true });
    const faults = (of: unknown, value: unknown): readonly string[] =>
      ajv.validate({ allOf: [of], components: { schemas } }, value) ? [] : [ajv.errorsText()];
    const faultsOf = ({ headers, payload, examples }: AsyncApiMessage) =>
      examples.flatMap((example) => [
        ...faults(headers, example.headers),
        ...(payload === undefined ? [] : faults(payload, example.payload)),
      ]);

    it.each(Object.entries(messages))('fit %s', (_, message) => {
      expect(message.examples).not.toEqual([]);
      expect(faultsOf(message)).toEqual([]);
    });

    it('fit the schema of errors', () => {
      const error = messages['failure']!.examples[0]!.headers[headerNames.error]!;
      expect(faults(schemas['CommandError'], JSON.parse(error))).toEqual([]);
    });

    it('would not fit with a wrong header or field', () => {
      const examples = [{ headers: {}, payload: { id: 42 } }];
      expect(faultsOf({ ...messages['access.key.revoke.v1']!, examples })).toEqual([
        expect.stringContaining('authorization'),
        expect.stringContaining('id must be string'),
      ]);
    });
  });
});
