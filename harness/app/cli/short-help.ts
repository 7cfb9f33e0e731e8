import { Command, type HelpContext } from '@commander-js/extra-typings';

/** A command that prints a summary for `-h`, and its whole help for `--help`. */
export class CommandWithShortHelp extends Command {
  readonly #shortHelp: string;

  constructor(name: string, shortHelp: string) {
    super(name);
    this.#shortHelp = shortHelp;
  }

  override outputHelp(context?: HelpContext | ((text: string) => string)): void {
    // Commander leaves the help flag among the arguments.
    if (this.args.includes('-h')) this.configureOutput().writeOut?.(this.#shortHelp);
    else super.outputHelp(context as HelpContext | undefined);
  }
}
