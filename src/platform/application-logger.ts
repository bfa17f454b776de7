import { StartRefused } from '#lib/config/start-refused.js';
import { PinoLogger } from '#lib/logging/pino-logger.service.js';

/** Contexts in which Nest logs every module, route and pattern at startup. */
const nestContexts: ReadonlySet<unknown> = new Set([
  'InstanceLoader',
  'NestApplication',
  'NestFactory',
  'NestMicroservice',
  'RouterExplorer',
  'RoutesResolver',
]);

/** The application's log. Logs Nest's startup messages only at debug level. */
export class ApplicationLogger extends PinoLogger {
  override log(message: unknown, ...rest: unknown[]): void {
    if (nestContexts.has(rest.at(-1))) this.debug(message, ...rest);
    else super.log(message, ...rest);
  }

  /** Nest logs the stack of a provider's error. `runProgram` prints a refusal as one line. */
  override error(message: unknown, ...rest: unknown[]): void {
    if (!(message instanceof StartRefused)) super.error(message, ...rest);
  }
}
