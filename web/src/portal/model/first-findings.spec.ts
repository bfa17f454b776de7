import { firstFindings } from './first-findings';

it('stays partial if an empty page before the last one was', async () => {
  const first = { data: [], nextCursor: 'next', isPartial: true };
  const last = { data: [], nextCursor: null, isPartial: false };
  const found = await firstFindings(async (cursor) => (cursor ? last : first), '');
  expect(found).toEqual({ ...last, isPartial: true });
});
