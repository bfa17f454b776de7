import { Isolation } from './isolation.js';

describe('the isolation of bad records', () => {
  it('gives a record that has succeeded since the benefit of the doubt again', () => {
    const [isolation, record] = [new Isolation(), { partition: 0, offset: 7 }];
    const fail = () => isolation.failedAlone(record, { verb: 'nack', reason: 'Down.' });
    fail();
    isolation.succeeded([record], isolation.begin());
    expect([isolation.isSuspect(record), fail()]).toMatchObject([false, { mayBeOutage: true }]);
  });
});
