/** Runs the pages that drive foreign programs, compile or restart often. */
import { describePages, isSlow } from './support/describe-pages.js';

describePages(isSlow);
