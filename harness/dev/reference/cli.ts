/** Generates docs/reference/cli.md from the definitions of the commands. */
import type { Argument, CommandUnknownOpts, Option } from '@commander-js/extra-typings';
import { CLI_COMMANDS } from '../../app/cli/main.ts';
import { Terminal } from '../../app/cli/terminal.ts';
import { splitDefaultFromDescription } from './defaults.ts';
import {
  descriptionToSentence,
  escapeMarkdownProse,
  inlineCode,
  renderMarkdownTable,
  renderReferencePage,
  toHeadingAnchor,
} from './markdown.ts';

interface NamedCommand {
  /** The full command name as a user types it, such as `flatline trace import`. */
  readonly name: string;
  readonly command: CommandUnknownOpts;
}

export async function renderCliPage(): Promise<string> {
  const commands = await loadAllCommands();
  return renderReferencePage('Command line', [
    'Every command, argument and flag, with its default.',
    '`flatline <command> --help` prints the same information in the terminal, and `flatline --version` prints the version.',
    renderMarkdownTable(
      ['command', 'description'],
      commands.map(({ name, command }) => [
        `[${inlineCode(name)}](#${toHeadingAnchor(name)})`,
        escapeMarkdownProse(command.description()),
      ]),
    ),
    ...commands.flatMap(renderCommandSection),
  ]);
}

/** Loads all commands in the order of `flatline --help`, each followed by its subcommands. */
async function loadAllCommands(): Promise<NamedCommand[]> {
  const commands: NamedCommand[] = [];
  for (const { description, load } of Object.values(CLI_COMMANDS)) {
    const create = await load();
    const command = (await create(new Terminal())) as CommandUnknownOpts;
    commands.push(...withSubcommands('flatline', command.description(description)));
  }
  return commands;
}

function withSubcommands(parent: string, command: CommandUnknownOpts): NamedCommand[] {
  const name = `${parent} ${command.name()}`;
  return [{ name, command }, ...command.commands.flatMap((child) => withSubcommands(name, child))];
}

function renderCommandSection({ name, command }: NamedCommand): string[] {
  const notes = captureHelpNotes(command);
  return [
    `## ${name}`,
    escapeMarkdownProse(descriptionToSentence(command.description())),
    renderTextBlock(`${name} ${command.usage()}`),
    ...renderArgumentTable(command.registeredArguments),
    ...renderFlagTables(command.options),
    ...(notes ? [renderTextBlock(notes)] : []),
  ];
}

function renderArgumentTable(args: readonly Argument[]): string[] {
  const rows = args.map((argument) => [
    inlineCode(argument.name()),
    ...describe(argument, argument.required),
  ]);
  return rows.length > 0 ? [renderMarkdownTable(['argument', 'description', 'default'], rows)] : [];
}

/** Renders one table of flags for each group in the command's help. */
function renderFlagTables(options: readonly Option[]): string[] {
  const groups = Map.groupBy(options, ({ helpGroupHeading }) => helpGroupHeading);
  return [...groups].flatMap(([heading, group]) => [
    ...(heading === undefined ? [] : [`**${heading.replace(/:$/, '')}**`]),
    renderMarkdownTable(
      ['flag', 'description', 'default'],
      group.map((option) => [inlineCode(option.flags), ...describe(option, option.mandatory)]),
    ),
  ]);
}

function describe(input: Argument | Option, isRequired: boolean): [description: string, byDefault: string] {
  const { text, byDefault } = splitDefaultFromDescription(input.description);
  const choices = input.argChoices ? ` (choices: ${input.argChoices.map(inlineCode).join(', ')})` : '';
  const value: unknown = input.defaultValueDescription ?? input.defaultValue;
  const declared = typeof value === 'string' ? value : JSON.stringify(value);
  return [
    `${escapeMarkdownProse(text)}${choices}`,
    isRequired ? 'required' : escapeMarkdownProse(byDefault ?? declared ?? ''),
  ];
}

/** Returns the examples and notes that a command's help prints around the flags. */
function captureHelpNotes(command: CommandUnknownOpts): string {
  const parts: string[] = [];
  command.configureHelp({ formatHelp: () => '' });
  command.configureOutput({ writeOut: (text) => void parts.push(text) });
  command.outputHelp();
  return parts.join('').replace(/^\n+|\s+$/g, '');
}

function renderTextBlock(text: string): string {
  return `\`\`\`text\n${text}\n\`\`\``;
}
