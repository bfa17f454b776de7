/** Runs a test file in the worker's own realm instead of a sandbox. See docs/design/tests.md. */
import 'reflect-metadata';
import { ModernFakeTimers } from '@jest/fake-timers';
import { ByReferenceModuleOpaqueKeyFactory } from '@nestjs/core/injector/opaque-key-factory/by-reference-module-opaque-key-factory.js';
import { TestEnvironment as Sandbox } from 'jest-environment-node';
import { ModuleMocker } from 'jest-mock';
import { randomUUID } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { endsOfLogs, forgetLogs } from '../server-logs.mjs';
import { formatStack } from './loader.mjs';

/** It would reach the code that all files of a worker share. */
const NEEDS_SANDBOX = /\bjest\.unstable_mockModule\(/;

/** As in a sandbox, fake timers replace globals, but nothing that Node itself runs on. */
const FAKEABLE = new Proxy(globalThis, {
  get: (global, name) => (name === 'process' ? undefined : global[name]),
  set: (global, name, value) => Reflect.set(global, name, value),
});

/** A spy on a fake timer would restore the fake one. */
const TIMERS = Object.fromEntries(
  Object.entries(globalThis).filter(([name]) =>
    /^(set|clear)(Timeout|Interval|Immediate)$/.test(name),
  ),
);

/** Jest's test framework keeps the state of one file under these keys of `globalThis`. */
const FRAMEWORK_STATE = [Symbol.for('EVENT_HANDLERS'), Symbol.for('TEST_TIMEOUT_SYMBOL')];

// Nest draws a module's id from `Math.random`, which repeats in specs. A shared class keeps its id,
// so a later file could give the same one to another module, and Nest would take the two for one.
ByReferenceModuleOpaqueKeyFactory.prototype.generateRandomString = () => randomUUID();

/** Gives each file fresh mocks, and restores what a file may change. */
class SharedEnvironment {
  global = globalThis;
  moduleMocker = new ModuleMocker(globalThis);
  #before = {
    console: globalThis.console,
    exit: process.exit,
    random: Math.random,
    env: { ...process.env },
  };

  constructor({ projectConfig }) {
    this.fakeTimersModern = new ModernFakeTimers({ global: FAKEABLE, config: projectConfig });
  }

  getVmContext() {
    return null;
  }

  async setup() {
    // Jest has just installed its own formatter, which does not know the loader's source maps.
    Error.prepareStackTrace = formatStack;
  }

  handleTestEvent({ name }) {
    const logs = ['test_fn_failure', 'hook_failure'].includes(name) && endsOfLogs();
    // oxlint-disable-next-line no-console -- Jest shows it with the failure
    if (logs) console.log(logs);
  }

  async teardown() {
    forgetLogs();
    const { console, exit, random, env } = this.#before;
    this.fakeTimersModern.dispose();
    Object.assign(globalThis, TIMERS);
    for (const key of FRAMEWORK_STATE) delete globalThis[key];
    for (const name of Object.keys(process.env)) if (!(name in env)) delete process.env[name];
    Object.assign(process.env, env);
    process.exit = exit;
    Math.random = random;
    globalThis.console = console;
  }
}

/** Jest calls this with `new`, and gets the environment that the file needs. */
export default function Environment(config, context) {
  const needsSandbox = NEEDS_SANDBOX.test(readFileSync(context.testPath, 'utf8'));
  return needsSandbox ? new Sandbox(config, context) : new SharedEnvironment(config);
}
