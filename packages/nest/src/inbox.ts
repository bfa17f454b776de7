import { inbox, type Database, type Inbox, type InboxOptions } from '@millrace/client/inbox';
import { Logger, Module, type DynamicModule } from '@nestjs/common';

import { schemaOf, type DatabaseOptions } from './database.js';
import { explain } from './errors.js';

/** Options of `MillraceInboxModule`. Nest's logger is the default of `onError`. */
export interface InboxModuleOptions extends DatabaseOptions, InboxOptions {}

/** Runs a handler once for each consumer and message, in the caller's transaction. */
export abstract class MillraceInbox {
  /** See `Inbox.once` of the client. */
  abstract readonly once: Inbox['once'];
}

const onError = (error: unknown): void =>
  new Logger('Millrace').error(`The inbox cannot delete its old rows: ${explain(error)}`);

/** Provides `MillraceInbox` to all modules, and creates its table. */
@Module({})
export class MillraceInboxModule {
  /** The database must come from a global module, or from one of `imports`. */
  static forRoot({
    dataSource,
    imports = [],
    schema,
    ...options
  }: InboxModuleOptions): DynamicModule {
    const useFactory = async (database: Database): Promise<MillraceInbox> => {
      const box = inbox(database, { onError, schema: schema ?? schemaOf(database), ...options });
      await box.setup();
      return box;
    };
    const providers = [{ provide: MillraceInbox, inject: [dataSource], useFactory }];
    return { module: this, global: true, imports, providers, exports: [MillraceInbox] };
  }
}
