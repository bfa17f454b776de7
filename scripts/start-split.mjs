/**
 * `npm run start:split`: one process per module, with a shared embedded Postgres and broker (or
 * those in DATABASE_URL and KAFKA_BROKERS). A gateway listens on MILLRACE_HTTP_PORT, and the modules
 * on the ports after it (0: any free ports). Ctrl-C drains all processes.
 */
import { buildInBackground, getReadyToRun, refuseArguments } from './ready-to-run.mjs';

refuseArguments();
await getReadyToRun();
await import('../dist/platform/split.js');
buildInBackground('console');
