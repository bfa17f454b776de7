import { stories } from './stories/index.js';
import { tellInBrowser } from './support/index.js';

describe('The console', () => {
  tellInBrowser(stories);
});
