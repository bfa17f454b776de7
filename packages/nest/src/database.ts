import type { Database, TableOptions } from '@millrace/client/outbox';
import type { InjectionToken, ModuleMetadata } from '@nestjs/common';

/** The database of an outbox or inbox. `imports` names its module, unless that is global. */
export interface DatabaseOptions extends Pick<ModuleMetadata, 'imports'> {
  /** The token of your library's pool, data source, root client or entity manager. */
  readonly dataSource: InjectionToken;
  /** Where the tables lie. Default: the `schema` of TypeORM's data source, else as in the client. */
  readonly schema?: string;
}

/** The `schema` of a TypeORM data source. */
export const schemaOf = (database: Database): string | undefined =>
  (database as { options?: TableOptions }).options?.schema;
