/** Runs the pages that pages.test.ts leaves out. */
import { describePages, isSlow } from './support/describe-pages.js';

describePages(isSlow);
