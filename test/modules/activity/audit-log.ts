import { jest } from '@jest/globals';
import { getDataSourceToken } from '@nestjs/typeorm';
import type { DataSource } from 'typeorm';

import {
  actionRecorded,
  type AuditAction,
  type AuditEntry,
  type AuditSubject,
} from '#kafka/contracts/audit.contracts.js';
import type { UnitOfWork } from '#kafka/transport/outbox/unit-of-work.js';
import { unitOfWorkOf } from '#kafka/transport/tokens.js';
import { recordAction } from '#kits/telemetry/audit/record-action.js';
import { encodePageCursor } from '#lib/collections/paging.js';
import { newUid } from '#lib/entities/ids.js';
import type { KeyState } from '#model/access/key-state.js';
import { AuditStore } from '#modules/activity/audit/persistence/audit.store.js';
import { ExpireAuditEntries } from '#modules/activity/audit/use-cases/expire-audit-entries.js';
import { eventually } from '../../support/eventually.js';
import type { ModuleApp } from '../../support/module-app.js';

/** The limit that the application of these tests needs. */
export const MAX_AUDIT_ENTRIES = 8;

const PATH = '/v1/activity/audit';
const ago = (seconds: number): string => new Date(Date.now() - seconds * 1_000).toISOString();

/** An entry that a key of `by` has caused. Its subject's id names it in the tests. */
const entry = (
  id: string,
  subject: Partial<AuditSubject> = {},
  { by = null as string | null, action = 'secret.read' as AuditAction, at = ago(0) } = {},
): AuditEntry => ({
  id: newUid(),
  at,
  action,
  actor: { keyId: by ?? 'ops', keyUid: by ?? 'ops', tenant: by },
  subject: { type: 'subscription', uid: newUid(), id, topic: 'orders', tenant: by, ...subject },
  details: {},
});

/** The tests of the audit log, for an application with `activity` and `streams`. */
export function auditLogTests(app: () => ModuleApp): void {
  describe('the audit log', () => {
    const database = () => app().app.get<DataSource>(getDataSourceToken('activity'));
    beforeEach(() => database().query('DELETE FROM audit_entries'));

    async function store(...entries: readonly AuditEntry[]): Promise<void> {
      for (const each of entries) await app().app.get(AuditStore).add(database().manager, each);
    }

    /** Reads all pages. */
    async function read(query = '', rights?: Partial<KeyState>): Promise<AuditEntry[]> {
      const client = rights ? app().client.as(app().createKey(rights).key) : app().client;
      const found: AuditEntry[] = [];
      for (let cursor: string | null = ''; cursor !== null;) {
        const page: { data: AuditEntry[]; nextCursor: string | null } = await client.must(
          'GET',
          `${PATH}?limit=2${query}${cursor && `&cursor=${cursor}`}`,
        );
        found.push(...page.data);
        cursor = page.nextCursor;
      }
      return found;
    }
    const ids = async (query?: string, rights?: Partial<KeyState>) =>
      (await read(query, rights)).map(({ subject }) => subject.id).sort();

    it('stores an entry once, and lists the newest first', async () => {
      const [first, second] = [entry('a', {}, { at: ago(9) }), entry('b')];
      await app()
        .app.get<UnitOfWork>(unitOfWorkOf('streams'))
        .run(async ({ publishEvent }) => {
          for (const each of [first, first, second]) publishEvent(actionRecorded, 'same', each);
        });
      const stored = await eventually(read, ({ length }) => length >= 2);
      expect(stored).toEqual([second, first]);
    });

    it('stores entries together, and each alone if that fails', async () => {
      const entries = ['a', 'b', 'c'].map((id) => entry(id));
      const audit = app().app.get(AuditStore);
      const refusals: (() => void)[] = [];
      const together = jest.spyOn(audit, 'addWithOthers').mockImplementation(
        () =>
          new Promise((_, reject) => {
            refusals.push(() => reject(new Error('One entry is bad.')));
            if (refusals.length >= entries.length) for (const refuse of refusals) refuse();
          }),
      );
      await app()
        .app.get<UnitOfWork>(unitOfWorkOf('streams'))
        .run(async ({ publishEvent }) => {
          for (const each of entries) publishEvent(actionRecorded, 'same', each);
        });
      const stored = eventually(ids, ({ length }) => length >= entries.length);
      expect(await stored.finally(() => together.mockRestore())).toEqual(['a', 'b', 'c']);
      expect(refusals).toHaveLength(entries.length);
    });

    it('makes an unsigned entry a dead letter', async () => {
      const unsigned = { ...actionRecorded, authenticated: undefined };
      await app()
        .app.get<UnitOfWork>(unitOfWorkOf('streams'))
        .run(async ({ publishEvent }) => publishEvent(unsigned, 'key', entry('forged')));
      const letters = () =>
        app().client.must<{ data: object[] }>('GET', '/v1/transport/activity/dead-letters');
      const { data } = await eventually(letters, (page) => page.data.length > 0);
      expect(JSON.stringify(data)).toContain('TRANSPORT.NOT_AUTHENTIC');
      expect(await ids()).toEqual([]);
    });

    it('shows each key only the entries about what it may see', async () => {
      const at = ago(0);
      await store(
        entry('blue', {}, { by: 'blue', at }),
        entry('for-blue', { tenant: 'blue' }, { at }),
        entry('red', {}, { by: 'red', at }),
        entry('far', { topic: 'far' }, { at }),
        entry('key', { type: 'key', topic: null, tenant: 'blue' }, { at }),
        entry('topic', { type: 'topic' }, { at }),
      );
      expect(await ids()).toEqual(['blue', 'far', 'for-blue', 'key', 'red', 'topic']);
      expect(await ids('', {})).toEqual(['blue', 'far', 'for-blue', 'red', 'topic']);
      expect(await ids('', { tenant: 'blue', topics: ['orders'] })).toEqual(['blue', 'for-blue']);
      expect(await ids('&tenant=red', { tenant: 'blue', topics: ['orders'] })).toEqual([]);
      expect(await ids('', { topics: ['far'] })).toEqual(['far']);
      expect(await ids('', { subscriptions: ['red', 'topic'] })).toEqual(['red']);
    });

    it("hides the operator's keys from a tenant", async () => {
      await store(entry('for-blue', { tenant: 'blue' }));
      expect(await read('', { tenant: 'blue', topics: ['orders'] })).toMatchObject([
        { actor: null },
      ]);
      expect(await ids('&keyId=ops', { tenant: 'blue', topics: ['orders'] })).toEqual([]);
      expect(await ids('&keyId=ops')).toEqual(['for-blue']);
    });

    it('selects by action, subject, tenant and time', async () => {
      const at = ago(60);
      await store(
        entry('old', {}, { at, action: 'secret.rotated' }),
        entry('new', { tenant: 'a' }),
      );
      const later = ago(30);
      for (const query of ['action=secret.rotated', 'subject=old', `until=${later}`])
        expect(await ids(`&${query}`)).toEqual(['old']);
      for (const query of ['tenant=a', `since=${later}`])
        expect(await ids(`&${query}`)).toEqual(['new']);
    });

    it.each([
      'action=eaten',
      'since=today',
      'subject=%00',
      `cursor=${encodePageCursor(['2030-01-01T00:00:00Z', 'x'])}`,
    ])('rejects %s', async (query) => {
      expect((await app().client.call('GET', `${PATH}?${query}`)).status).toBe(400);
    });

    it('deletes old entries, and soon those of a flood', async () => {
      const early = { at: ago(3_600) };
      await store(
        entry('ancient', {}, { at: ago(366 * 86_400) }),
        entry('other-action', {}, { ...early, by: 'red', action: 'subscription.purged' }),
        entry('other-key', { tenant: 'red' }, early),
        entry('other-tenant', {}, { ...early, by: 'blue' }),
      );
      await app()
        .app.get<UnitOfWork>(unitOfWorkOf('streams'))
        .run(async (tx) => {
          for (let n = 1; n <= 9; n += 1)
            recordAction(tx, entry(`${n}`, { uid: 'same' }, { by: 'red', at: ago(60 - n) }));
        });
      await eventually(ids, (found) => found.includes('9') && !found.includes('1'));
      await app().app.get(ExpireAuditEntries).execute();
      expect((await ids()).join(' ')).toBe('5 6 7 8 9 other-action other-key other-tenant');
    });
  });
}
