import { readFile } from 'node:fs/promises';

import { domainEvents, publicCommands } from '#kafka/contracts/index.js';
import { contractTypes, TARGET } from '../../scripts/contract-types.mjs';

describe('the types of @millrace/nest/kafka', () => {
  it('are those of the public contracts; if not, run `npm run generate`', async () => {
    const current = await contractTypes({ publicCommands, domainEvents });
    expect(await readFile(TARGET, 'utf8')).toBe(current);
  });
});
