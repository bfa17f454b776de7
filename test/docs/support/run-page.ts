import { setTimeout as delay } from 'node:timers/promises';

import { eventually } from '../../support/eventually.js';
import { untilJoined } from '../../support/joined.js';
import { isCommand, type Block } from './blocks.js';
import { fits, hasLines } from './expected-output.js';
import { Ports } from './ports.js';
import { Session } from './session.js';

/** The bound for output that comes later. A start on a busy machine takes up to a minute. */
const OUTPUT_SECONDS = 180;
/** Each try starts programs, which take the core from what the block waits for. */
const RETRY_MS = 400;

async function succeed(session: Session, code: string): Promise<void> {
  if (!(await session.run(code)).ok) throw new Error('The command failed.');
}

async function runCommand(session: Session, { code, notes }: Block, next?: Block): Promise<void> {
  const { background, prints = '' } = notes;
  const isExpected = (output: string): boolean =>
    hasLines(output, prints) && (next?.notes['output'] === undefined || fits(output, next));
  if (background !== undefined) {
    await succeed(session, `background ${background} source ${session.save(code)}`);
    await eventually(() => isExpected(session.logOf(background)), Boolean, OUTPUT_SECONDS);
    // A reader needs some seconds to type the next command.
    const url = /Millrace listens on (\S+)\s/.exec(session.logOf(background))?.[1];
    if (url !== undefined) await untilJoined(url);
    return;
  }
  const passes = async (): Promise<boolean> => {
    const mayFail = 'retry' in notes || 'fails' in notes;
    const { ok, output } = await (mayFail ? session.attempt(code) : session.run(code));
    return ('fails' in notes ? !ok : ok) && isExpected(output);
  };
  const passesOrPauses = async (): Promise<boolean> => (await passes()) || delay(RETRY_MS, false);
  if ('retry' in notes) await eventually(passesOrPauses, Boolean, OUTPUT_SECONDS);
  else if (!(await passes())) throw new Error('The exit code or the output is not as expected.');
}

async function runBlock(session: Session, block: Block, next?: Block): Promise<void> {
  const { file, edit } = block.notes;
  if (isCommand(block)) await runCommand(session, block, next);
  else if (edit !== undefined)
    await succeed(session, `node "$DOCS/support/edit.mjs" ${edit} ${session.save(block.code)}`);
  else if (file !== undefined)
    await succeed(session, `mkdir -p "$(dirname ${file})"; cp ${session.save(block.code)} ${file}`);
}

/** The variables that give Millrace and its clients the replaced ports. */
export async function millraceVariables(ports: Ports): Promise<Record<string, string>> {
  return {
    MILLRACE_IGNORE_ENV_FILE: 'true',
    MILLRACE_HTTP_PORT: await ports.of('8080'),
    MILLRACE_KAFKA_PORT: await ports.of('9092'),
    // As under `millrace dev`, for which the pages' Kafka clients are written.
    MILLRACE_KAFKA_LOGIN: 'false',
    MILLRACE_URL: await ports.replaceIn('http://127.0.0.1:8080'),
  };
}

/** Runs a page's blocks in order. Rejects with the location and the output of the first failure. */
export async function runPage(
  written: readonly Block[],
  variables: Readonly<Record<string, string>> = {},
  ports = new Ports(),
): Promise<void> {
  const blocks = JSON.parse(await ports.replaceIn(JSON.stringify(written))) as Block[];
  blocks.push({ location: 'the end of the page', language: 'sh', code: 'stop_all', notes: {} });
  const session = new Session({ ...(await millraceVariables(ports)), ...variables });
  try {
    for (const [index, block] of blocks.entries())
      await runBlock(session, block, blocks[index + 1]).catch((cause: unknown) => {
        throw new Error(`${block.location}\n${block.code}\n${session.report()}`, { cause });
      });
  } finally {
    await session.close();
  }
}
