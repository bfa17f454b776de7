import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import { getDataSourceToken } from '@nestjs/typeorm';
import { randomBytes } from 'node:crypto';
import type { DataSource } from 'typeorm';

import type { AppSettings } from '#lib/config/settings.js';
import type { KeyState } from '#model/access/key-state.js';
import { startApp } from '#platform/application.js';
import '#modules/subscriptions/subscriptions.module.js';
import type { MillraceClient } from '../../support/client.js';
import { ModuleApp, settingsOf, testBed, type TestBed } from '../../support/module-app.js';
import { PlayedWebhooks } from './played-webhooks.js';

/** A process with only the module subscriptions, and another one that simulates the module webhooks. */
export class SubscriptionsApp extends ModuleApp {
  private constructor(
    app: NestFastifyApplication,
    bed: TestBed,
    readonly webhooks: PlayedWebhooks,
  ) {
    super(app, bed);
  }

  /** @param more the settings in which tests differ */
  static async start(more: Partial<AppSettings> = {}): Promise<SubscriptionsApp> {
    const bed = await testBed();
    const encryptionKey = randomBytes(32);
    const settings = settingsOf(bed, ['subscriptions'], {
      keys: { adminKey: bed.adminKey, encryptionKey },
      ...more,
    });
    const webhooks = await PlayedWebhooks.start(settings);
    return new SubscriptionsApp(await startApp(settings), bed, webhooks);
  }

  get dataSource(): DataSource {
    return this.app.get<DataSource>(getDataSourceToken('subscriptions'), { strict: false });
  }

  /** A client with a key that has these rights. */
  as(rights: Partial<KeyState>): MillraceClient {
    return this.client.as(this.createKey({ scopes: ['manage'], ...rights }).key);
  }

  /** Also stops the other process and drops the database. */
  override async stop(): Promise<void> {
    await super.stop();
    await this.webhooks.stop();
    await this.bed.database.drop();
  }
}
