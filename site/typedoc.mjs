/** TypeDoc is installed here, so that `npm ci` at the root stays small. scripts/reference/ uses it. */
export * from 'typedoc';
export { load as markdownPlugin } from 'typedoc-plugin-markdown';
