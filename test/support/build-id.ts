import { hash } from 'node:crypto';
import { readFileSync } from 'node:fs';

import { recordPath } from '../../scripts/build/targets.mjs';

/** Names the sources of a target's present build, for what tests prepare once and then copy. */
export const buildId = (target) => hash('sha1', readFileSync(recordPath(target)));
