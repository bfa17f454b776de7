import { ConsoleLogger, Logger } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';

import { AppModule } from './app.module.js';

// Payments serves no HTTP, so it needs only Nest's context.
const logger = new ConsoleLogger({ colors: process.stdout.isTTY === true });
const app = await NestFactory.createApplicationContext(AppModule, { logger });
app.enableShutdownHooks(); // On SIGTERM, the worker finishes its orders before the database closes.
new Logger('Payments').log('ready for orders');
