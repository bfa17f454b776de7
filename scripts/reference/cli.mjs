import { anchorOf, blocks, code, fenced, prose, table } from './markdown.mjs';
import { importSource } from './sources.mjs';

const nameOf = (command) =>
  command.parent ? `${nameOf(command.parent)} ${command.name()}` : command.name();

/** The notes and examples that `--help` prints after the options. */
function footerOf(command) {
  let text = '';
  command.emit('afterHelp', { command, write: (more) => (text += more) });
  return text.trim() && fenced('text', text.trim());
}

function inputsOf(command) {
  const help = command.createHelp();
  const described = command.registeredArguments.filter(({ description }) => description);
  const options = command.options.filter(({ hidden }) => !hidden);
  return table(
    [described.length > 0 ? 'Argument or option' : 'Option', 'Description'],
    [
      ...described.map((each) => [code(each.name()), prose(help.argumentDescription(each))]),
      ...options.map((each) => [
        code(each.flags) + (each.mandatory ? ' (required)' : ''),
        prose(help.optionDescription(each)),
      ]),
    ],
  );
}

const sectionOf = (command, level) =>
  blocks(
    `${level} ${nameOf(command)}`,
    code(`${nameOf(command)} ${command.usage()}`),
    prose(command.description() || command.summary()).replace(/^./, (first) => first.toUpperCase()),
    inputsOf(command),
    footerOf(command),
    command.commands.map((each) => sectionOf(each, `${level}#`)),
  );

/** The page of all commands, from the definitions behind `millrace help`. */
export async function cliPage() {
  const { programOf } = await importSource('packages/cli/src/run.ts');
  const program = programOf({ env: {} });
  return blocks(
    '# CLI reference',
    'Every command and option of `millrace`. Start with [the command line](../getting-started/command-line.md) if it is new to you. [The command line reference](command-line.md) covers positions, secrets and exit codes.',
    table(
      ['Command', 'Purpose'],
      program.commands.map((each) => [
        `[${code(each.name())}](#${anchorOf(nameOf(each))})`,
        prose(each.summary() || each.description()),
      ]),
    ),
    '## Global options',
    inputsOf(program),
    program.commands.map((each) => sectionOf(each, '##')),
  );
}
