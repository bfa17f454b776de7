import { Body, Controller, Get, Module, Post, Query, type LoggerService } from '@nestjs/common';
import { ConfigModule, registerAs } from '@nestjs/config';
import { NestFactory } from '@nestjs/core';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import { Type } from 'class-transformer';
import { IsOptional, IsString, MaxLength, ValidateNested } from 'class-validator';
import type { FastifyInstance } from 'fastify';
import type { AddressInfo } from 'node:net';

import { CommonModule } from '#lib/common.module.js';
import { useRawBodies } from '#lib/http/body-parsers.js';
import { configureHttp } from '#lib/http/configure-http.js';
import { httpAdapter } from '#lib/http/http-adapter.js';
import type { HttpLimits } from '#lib/http/http-limits.js';
import { PageQuery } from '#lib/http/page-query.js';
import { DocumentsModule } from '#platform/api-docs/documents.controller.js';

class Inner {
  @IsString()
  readonly colour!: string;
}

class ThingBody {
  @IsString()
  @MaxLength(10)
  readonly name!: string;

  @IsOptional()
  @ValidateNested()
  @Type(() => Inner)
  readonly inner?: Inner;
}

@Controller('things')
class ThingsController {
  @Post()
  create(@Body() body: ThingBody): ThingBody {
    return body;
  }

  @Get()
  list(@Query() query: PageQuery): PageQuery {
    return query;
  }

  @Get('broken')
  fail(@Query() _any: object): never {
    throw new Error('the password is swordfish', { cause: new Error('in the vault') });
  }
}

const settings = ConfigModule.forRoot({
  isGlobal: true,
  ignoreEnvFile: true,
  load: [registerAs('kafka', () => ({ prefix: 'edge.' }))],
});

@Module({ imports: [settings, CommonModule, DocumentsModule], controllers: [ThingsController] })
class EdgeModule {}

/** Collects the server's log. */
export class CollectedLog implements LoggerService {
  readonly lines: string[] = [];
  log(): void {}
  warn(): void {}
  debug(...line: unknown[]): void {
    this.lines.push(JSON.stringify(line));
  }
  error(...line: unknown[]): void {
    this.lines.push(JSON.stringify(line));
  }
}

/** More than the kernel buffers for a client that does not read. */
const LARGE_ANSWER = 32 * 1024 * 1024;

/**
 * A small application on the real HTTP edge. `/v1/raw` accepts any bytes, `/v1/large` returns many.
 */
export interface EdgeApp {
  readonly app: NestFastifyApplication;
  readonly port: number;
  readonly url: string;
  readonly log: CollectedLog;
}

/** Starts the application on a free port. */
export async function startEdgeApp(
  limits: Partial<HttpLimits> = {},
  allowOrigins: readonly string[] = [],
  logsRequests = false,
): Promise<EdgeApp> {
  const log = new CollectedLog();
  const app = await NestFactory.create<NestFastifyApplication>(
    EdgeModule,
    httpAdapter(limits, allowOrigins),
    { logger: log, abortOnError: false },
  );
  configureHttp(app, logsRequests);
  const server = app.getHttpAdapter().getInstance() as FastifyInstance;
  void server.register(async (part) => {
    useRawBodies(part);
    part.get('/v1/large', async () => 'x'.repeat(LARGE_ANSWER));
    part.post('/v1/raw', async ({ body }) => ({ bytes: Buffer.isBuffer(body) ? body.length : 0 }));
  });
  await app.listen(0, '127.0.0.1');
  const { port } = app.getHttpServer().address() as AddressInfo;
  return { app, port, url: `http://127.0.0.1:${port}`, log };
}
