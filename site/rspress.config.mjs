/**
 * The site that `npm run docs` builds. docs/design/foundations.md#the-manual-and-the-site gives the
 * reasons.
 */
import { join } from 'node:path';

import { sidebar, writePages } from './pages.mjs';

const root = join(import.meta.dirname, 'dist/pages');
writePages(root);

export default {
  title: 'Millrace',
  root,
  outDir: 'dist/html',
  // Any file server can serve addresses that end in .html.
  route: { cleanUrls: false },
  search: false, // see theme/index.jsx
  llms: false,
  sitemap: false,
  markdown: {
    link: { checkDeadLinks: true, checkAnchors: true },
    shiki: { fallbackLanguage: 'text' },
  },
  themeConfig: { nav: [{ text: 'All pages', link: '/docs/' }], sidebar: { '/': sidebar() } },
  // With a cache, an unchanged page would keep its link to a heading that is gone.
  builderConfig: { performance: { buildCache: false, printFileSize: false } },
};
