import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vite';
import { plotsInEnglish, reactAria } from './vite-plugins.js';

const here = (path: string) => fileURLToPath(new URL(path, import.meta.url));
const target = process.env['MILLRACE_URL'] ?? 'http://127.0.0.1:8080';

export default defineConfig({
  root: here('.'),
  base: '/console/',
  plugins: [plotsInEnglish, reactAria],
  resolve: { alias: { '@millrace/client': here('../packages/client/src/index.ts') } },
  build: {
    outDir: 'dist',
    // The content security policy allows no `data:` addresses.
    assetsInlineLimit: 0,
    cssCodeSplit: false,
    modulePreload: { polyfill: false },
    reportCompressedSize: false,
  },
  // The Host header stays, because Millrace compares it with the Origin of a write.
  server: { proxy: { '^/(v1/|readyz|openapi.json)': { target, changeOrigin: false } } },
});
