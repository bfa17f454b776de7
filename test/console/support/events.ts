import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import type { NewEvent } from '@millrace/client';
import type { Frame, Page } from 'playwright-core';

import type { MillraceClient, Published } from '../../support/client.js';
import { expectText } from './looks.js';

interface Examples {
  readonly name: string;
  readonly examples: readonly { action?: string; repository?: { full_name: string } }[];
}

const EXAMPLES = createRequire(import.meta.url).resolve('@octokit/webhooks-examples');

/** GitHub's real webhook payloads whose type, such as `issues.opened`, starts with a text. */
export const githubEvents = (typePrefix = '') =>
  (JSON.parse(readFileSync(EXAMPLES, 'utf8')) as Examples[])
    .flatMap(({ name, examples }) =>
      examples.map((data) => ({
        type: data.action ? `${name}.${data.action}` : name,
        source: '/github',
        key: data.repository?.full_name ?? 'github',
        data,
      })),
    )
    .filter(({ type }) => type.startsWith(typePrefix));

/** Publishes events in few requests, and returns their positions in the same order. */
export function publishAll(
  millrace: MillraceClient,
  topic: string,
  events: readonly NewEvent[],
): Promise<Published[]> {
  const client = millrace.library();
  return Promise.all(events.map((event) => client.publish(topic, event)));
}

/** Harmless markup that leaves elements behind if a page takes it for HTML. */
export const HOSTILE = '</pre><b data-hostile>bold</b><img data-hostile src=/hostile>';

/** Waits until the page shows `HOSTILE` as text, and checks that it made no element. */
export async function expectHostileAsText(page: Page | Frame): Promise<void> {
  await expectText(page, HOSTILE);
  expect(await page.locator('[data-hostile]').count()).toBe(0);
}
