import { blocks, code, table } from './markdown.mjs';
import { importSource } from './sources.mjs';

function defaultOf({ default: value, defaultText }) {
  if (value === undefined) return defaultText ?? 'none';
  return defaultText ? `${code(value)} (${defaultText})` : code(value);
}

/** The page of the server's environment variables. */
export async function settingsPage() {
  const { variableSections } = await importSource('src/lib/config/declared-variables.ts');
  return blocks(
    '# Settings (environment variables)',
    'You configure the server with environment variables or [a `.env` file](deployment.md#the-file-env). All of them are optional: by default, Millrace starts its own Postgres and its own Kafka broker.',
    Object.entries(variableSections).flatMap(([title, variables]) => [
      `## ${title}`,
      table(
        ['Variable', 'Default', 'Description'],
        Object.entries(variables).map(([name, each]) => [code(name), defaultOf(each), each.about]),
      ),
    ]),
  );
}
