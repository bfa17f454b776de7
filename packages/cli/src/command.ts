import { Command as PlainCommand } from 'commander';

/** The end of a command's help. */
export const examplesText = (...lines: readonly string[]): string =>
  `\nExamples:\n${lines.map((line) => `  millrace ${line}`).join('\n')}`;

/** A command of `millrace`. Its subcommands have this class too. */
export class Command extends PlainCommand {
  override createCommand(name?: string): Command {
    return new Command(name);
  }

  /** Ends the help with these command lines. */
  examples(...lines: readonly string[]): this {
    return this.addHelpText('after', examplesText(...lines));
  }
}
