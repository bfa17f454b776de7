import { MillraceInboxModule, MillraceModule, MillraceOutboxModule } from '@millrace/nest';
import { Module } from '@nestjs/common';
import { ConfigModule, ConfigService } from '@nestjs/config';
import { TypeOrmModule } from '@nestjs/typeorm';
import { DataSource } from 'typeorm';

import { Payment } from './entities.js';
import { PaymentsWorker } from './payments.worker.js';

@Module({
  imports: [
    ConfigModule.forRoot({ isGlobal: true }),
    TypeOrmModule.forRootAsync({
      inject: [ConfigService],
      useFactory: (config: ConfigService) => ({
        type: 'postgres',
        url: config.getOrThrow<string>('DATABASE_URL'),
        entities: [Payment],
        synchronize: true, // a real shop has migrations
      }),
    }),
    MillraceModule.forRootAsync({
      inject: [ConfigService],
      useFactory: (config: ConfigService) => ({
        url: config.getOrThrow<string>('MILLRACE_URL'),
        apiKey: config.getOrThrow<string>('MILLRACE_API_KEY'),
      }),
    }),
    MillraceInboxModule.forRoot({ dataSource: DataSource }),
    MillraceOutboxModule.forRoot({ dataSource: DataSource }),
  ],
  providers: [PaymentsWorker],
})
export class AppModule {}
