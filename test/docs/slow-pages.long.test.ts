/** Runs the pages that pages.long.test.ts leaves out. */
import { describePages, isSlow } from './support/describe-pages.js';

describePages(isSlow);
