import { portFor } from './environment.js';

describe('the ports of millrace dev', () => {
  it('differ for starts whose servers do not listen yet', async () => {
    const ports = await Promise.all([1, 2, 3].map(() => portFor('--port', undefined, 18_080)));
    expect(new Set(ports).size).toBe(3);
  });
});
