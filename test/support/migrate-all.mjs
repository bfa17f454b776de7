/** `migrate-all.mjs URL` runs the migrations of all modules on a database, from dist/. */
import 'reflect-metadata';
import { Logger } from '@nestjs/common';
import { DatabaseModule } from '#lib/database/database.module.js';
import { migrateSchema } from '#lib/database/migrate-schema.js';
import { moduleNames } from '#model/module-names.js';
import { AppModule } from '../../dist/app.module.js';

Logger.overrideLogger(['warn']);
await AppModule.compose({ modules: moduleNames });
for (const schema of DatabaseModule.schemas.values()) await migrateSchema(process.argv[2], schema);
