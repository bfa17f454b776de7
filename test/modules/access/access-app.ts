import type { ModuleName } from '#model/module-names.js';
import type { MillraceClient } from '../../support/client.js';
import { ModuleApp, startModules, testBed, type TestBed } from '../../support/module-app.js';

/** Processes of one installation. */
export class AccessBed {
  private readonly apps: ModuleApp[] = [];

  private constructor(private readonly bed: TestBed) {}

  static async make(): Promise<AccessBed> {
    return new AccessBed(await testBed());
  }

  get database() {
    return this.bed.database;
  }

  /** Starts a process with these modules, or with none. */
  async start(...modules: ModuleName[]): Promise<MillraceClient> {
    const app = new ModuleApp(await startModules(this.bed, modules), this.bed);
    this.apps.push(app);
    return app.client;
  }

  /** Stops all processes and drops the database. */
  async stop(): Promise<void> {
    await Promise.all(this.apps.map((app) => app.stop()));
    await this.bed.database.drop();
  }
}
