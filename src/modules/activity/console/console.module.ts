import { Module } from '@nestjs/common';
import { fileURLToPath } from 'node:url';

import { ConsoleFiles } from './http/console-files.js';
import { ConsoleRoutes } from './http/console-routes.js';

const project = fileURLToPath(new URL('../../../../', import.meta.url));

/** Serves the console and the portal, whose sources are in web/. */
@Module({
  providers: [{ provide: ConsoleFiles, useValue: new ConsoleFiles(project) }, ConsoleRoutes],
})
export class ConsoleModule {}
