import { StateTable } from '#kafka/transport/state/state-table.js';
import type { SchemaState } from '#model/topics/topic-state.js';
import { CompiledSchemas } from './compiled-schemas.js';

const schemaOf = (type: string, required: string): SchemaState => ({
  uid: `uid of ${type}`,
  topicUid: 'orders',
  topic: 'orders',
  type,
  version: 1,
  compatibility: 'NONE',
  schema: { type: 'object', required: [required] },
});

describe('compiled schemas', () => {
  let table: StateTable<SchemaState>;
  let schemas: CompiledSchemas;
  /** Schemas that a catch-up adds to the table. */
  let registered: readonly SchemaState[];
  let catchUps: number;

  const take = (state: SchemaState): void => {
    table.apply({ uid: state.uid, version: state.version, state });
  };

  beforeEach(() => {
    registered = [];
    catchUps = 0;
    table = new StateTable<SchemaState>(async () => {
      catchUps += 1;
      registered.forEach(take);
      return true;
    });
    schemas = new CompiledSchemas(table);
  });

  const faultsOf = (type: string): number | undefined =>
    schemas.validatorOf('orders', type)?.({ total: 1 }).length;

  it('finds a new schema that is not in the table yet', async () => {
    registered = [schemaOf('order.paid', 'total')];
    expect(faultsOf('order.paid')).toBeUndefined();
    await schemas.awaitSchemasOf('orders', ['order.paid']);
    expect(faultsOf('order.paid')).toBe(0);
  });

  it('finds a new schema for `*`', async () => {
    registered = [schemaOf('*', 'id')];
    await schemas.awaitSchemasOf('orders', ['order.paid']);
    expect(faultsOf('order.paid')).toBe(1);
  });

  it('does not wait for types that have a schema', async () => {
    take(schemaOf('order.paid', 'total'));
    await schemas.awaitSchemasOf('orders', ['order.paid', 'order.paid']);
    expect(catchUps).toBe(0);
    await schemas.awaitSchemasOf('orders', ['order.paid', 'order.sent', 'order.sent']);
    expect(catchUps).toBe(1);
    expect(faultsOf('order.sent')).toBeUndefined();
  });

  it('prefers a type’s own schema to that of `*`', async () => {
    take(schemaOf('*', 'id'));
    expect(faultsOf('order.paid')).toBe(1);
    take(schemaOf('order.paid', 'total'));
    expect(faultsOf('order.paid')).toBe(0);
  });
});
