import { fileURLToPath } from 'node:url';
import { defineConfig } from 'vite';
import { reactAria } from './vite-plugins.js';
import consoleConfig from './vite.config.js';

/** The portal is a build of its own, because an operator may expose it without the console. */
export default defineConfig({
  ...consoleConfig,
  root: fileURLToPath(new URL('src/portal', import.meta.url)),
  base: '/portal/',
  plugins: [reactAria],
  build: {
    ...consoleConfig.build,
    outDir: '../../dist/portal',
    // Components that the portal does not use add nothing to it.
    rolldownOptions: { treeshake: { moduleSideEffects: (id) => !id.includes('/src/components/') } },
  },
});
