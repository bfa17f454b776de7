/** A part of `npm run generate`: it writes the types of `@millrace/nest/kafka` from the public contracts. */
import { writeFile } from 'node:fs/promises';
import { contractTypes, TARGET } from './contract-types.mjs';
import { getReadyToRun } from './ready-to-run.mjs';

await getReadyToRun();
await writeFile(TARGET, await contractTypes(await import('#kafka/contracts/index.js')));
