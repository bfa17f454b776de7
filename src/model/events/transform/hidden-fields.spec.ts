import { testsHiddenField } from './hidden-fields.js';

describe('a filter tests a hidden field', () => {
  const paths = ['margin', '/items/cost'];

  it.each<[unknown, boolean, boolean]>([
    [null, false, false],
    [{ exact: { margin: 'an attribute' } }, false, false],
    [{ data: { gt: { margin: 1 } } }, true, false],
    [{ data: { gt: { margins: 1 } } }, false, true],
    [{ not: { data: { gt: { 'margin.net': 1 } } } }, true, false],
    [{ data: { gt: { margin: 1, total: 1 } } }, true, true],
    [{ data: { gt: { 'items.0.cost': 1 } } }, true, false],
    [{ data: { elemMatch: { items: { gt: { cost: 1 } } } } }, true, false],
    [{ data: { elemMatch: { items: { gt: { margin: 1 } } } } }, false, true],
    [{ data: { exists: { items: true } } }, false, false],
    [{ data: { arrayContains: { items: 'a' } } }, false, true],
  ])('%j: with omit %s, with keep %s', (filter, withOmit, withKeep) => {
    expect(testsHiddenField(filter, { omit: paths })).toBe(withOmit);
    expect(testsHiddenField(filter, { keep: paths })).toBe(withKeep);
  });
});
