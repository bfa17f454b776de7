import { join } from 'node:path';

import { kafkaPython } from '../kafka/cached-tools.mjs';
import { recordsArrive, type Produce } from './support/arriving-records.js';
import { describeOnce } from './support/describe-once.js';
import { producerProgram } from './support/producer-program.js';

const script = join(import.meta.dirname, 'producers/produce.py');
const produce: Produce = async (...args) =>
  producerProgram(join(await kafkaPython(), 'bin/python'), script)(...args);

describeOnce('what kafka-python writes', () => {
  recordsArrive(produce);
});
