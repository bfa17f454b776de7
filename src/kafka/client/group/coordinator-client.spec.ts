import { jest } from '@jest/globals';

import { CoordinatorClient } from './coordinator-client.js';

describe('a join that still looks for its coordinator', () => {
  it('opens no connection after the member has left', async () => {
    const open = jest.fn();
    const client = new CoordinatorClient({ open } as never, 'group', {} as never);
    jest.spyOn(client['finder'], 'locate').mockResolvedValue(1);
    const joining = client.join('', Buffer.alloc(0));
    client.close();
    await expect(joining).rejects.toThrow('has left the group');
    expect(open).not.toHaveBeenCalled();
  });
});
