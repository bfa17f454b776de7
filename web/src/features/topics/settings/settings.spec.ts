import * as fc from 'fast-check';
import { changesOf, draftOf, risksOf, type Settings } from './settings';

const topic: Settings = {
  partitions: 4,
  retentionSeconds: 604_800,
  retentionBytes: -1,
  deduplicationSeconds: 0,
  maxEventBytes: 1_000_000,
  checkSchemas: true,
  enforceSchemas: true,
  requireSchemas: false,
  requireTenant: false,
  openToTenants: false,
  portal: false,
  customerTransform: { omit: ['cost', 'items.cost'] },
  tenantFrom: { header: 'x-tenant' },
  typeFrom: null,
  decode: 'none',
  cloudEventsHeaders: 'check',
};

describe("the form of a topic's settings", () => {
  it('changes nothing that nobody has touched', async () => {
    const limit = fc.oneof(fc.constantFrom(-1, 0, 5400), fc.maxSafeNat());
    await fc.assert(
      fc.property(limit, limit, (retentionSeconds, retentionBytes) => {
        const stored = { ...topic, retentionSeconds, retentionBytes };
        expect(changesOf(stored, draftOf(stored))).toEqual({});
      }),
    );
  });

  it('reads a hidden field from each line, and turns hiding off with null', () => {
    const draft = { ...draftOf(topic), customersSee: 'keep', paths: ' id \n\ntotal' };
    expect(changesOf(topic, draft)).toEqual({ customerTransform: { keep: ['id', 'total'] } });
    expect(changesOf(topic, { ...draft, customersSee: 'all' })).toEqual({
      customerTransform: null,
    });
  });

  it('moves the tenant and the type of plain records', () => {
    const draft = draftOf(topic);
    expect(
      changesOf(topic, {
        ...draft,
        tenantFrom: ['none', 'x-tenant'],
        typeFrom: ['field', ' a.kind '],
      }),
    ).toEqual({ tenantFrom: null, typeFrom: { field: 'a.kind' } });
    expect(changesOf(topic, { ...draft, tenantFrom: ['field', 'x-tenant'] })).toEqual({
      tenantFrom: { field: 'x-tenant' },
    });
  });

  it('converts units and the use of schemas', () => {
    const draft = draftOf(topic);
    expect(draft).toMatchObject({
      retentionSeconds: { count: '7', unit: 'days' },
      retentionBytes: { unit: 'No limit' },
      checking: 'enforce',
    });
    const retentionBytes = { count: '1.1', unit: 'GB' };
    expect(changesOf(topic, { ...draft, decodes: true })).toEqual({ decode: 'registry' });
    expect(changesOf(topic, { ...draft, retentionBytes, checking: 'check' })).toEqual({
      retentionBytes: 1_100_000_000,
      enforceSchemas: false,
    });
  });

  it.each([
    [{ retentionSeconds: 0 }, true, false],
    [{ retentionBytes: 1e12 }, true, false],
    [{ retentionSeconds: -1 }, false, false],
    [{ retentionSeconds: 604_801, partitions: 5 }, false, true],
  ])('knows the risks of %j', (changes, deletes, reorders) => {
    expect(risksOf(topic, changes)).toEqual({ deletes, reorders });
  });
});
