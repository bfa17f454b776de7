import type { Plugin } from 'vite';

/** uPlot fails to load if the browser's language is no valid tag, as with the POSIX locale. */
export const plotsInEnglish: Plugin = {
  name: 'plots-in-english',
  transform: {
    filter: { id: /uPlot\.esm\.js/ },
    handler: (code) => code.replace('nav.language', "'en'"),
  },
};

/** Fits React Aria to pages that are in English and allow no inline styles. */
export const reactAria: Plugin = {
  name: 'react-aria',
  // The library falls back to English for a language without texts.
  load: {
    filter: {
      id: /react-(?:aria|stately).*\/intl\/(?:[\w-]+\/)?(?!en-US)[a-z]{2}-[A-Z]{2}\.m?js$/,
    },
    handler: () => 'export default undefined;',
  },
  // The library adds a style element unless this id exists. styles/base.css has its rule.
  transformIndexHtml: () => [
    { tag: 'template', attrs: { id: 'react-aria-pressable-style' }, injectTo: 'head' },
  ],
};
