/** Runs README and the quick pages of docs/getting-started/. */
import { describePages, isSlow } from './support/describe-pages.js';

describePages((page) => !isSlow(page));
