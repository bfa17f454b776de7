import { Isolation } from './isolation.js';

describe('the isolation of bad records', () => {
  it('gives a record that has succeeded since the benefit of the doubt again', () => {
    const [isolation, record] = [new Isolation(), { partition: 0, offset: 7 }];
    const fail = () => isolation.failedAlone(record, { verb: 'nack', reason: 'Down.' });
    fail();
    isolation.succeeded([record], isolation.begin(record));
    expect([isolation.isSuspect(record), fail()]).toMatchObject([false, { mayBeOutage: true }]);
  });

  it('blames a record only for a call that began after another had succeeded', () => {
    const isolation = new Isolation();
    const [record, other] = [7, 8].map((offset) => ({ partition: 0, offset }));
    const fail = () => 'mayBeOutage' in isolation.failedAlone(record, { verb: 'nack' });
    fail();
    isolation.begin(record);
    isolation.succeeded([other], isolation.begin(other));
    const isExcused = fail();
    isolation.begin(record);
    expect([isExcused, fail()]).toEqual([true, false]);
  });
});
