/** Runs README and the ordinary pages of docs/. */
import { describePages, isSlow } from './support/describe-pages.js';

describePages((page) => !isSlow(page));
