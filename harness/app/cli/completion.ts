/**
 * `flatline completion`: prints a shell script that completes commands, flags and built-in names. The script
 * calls `flatline completion words` to get the completions for each word.
 */
import { Argument, Command, type CommandUnknownOpts } from '@commander-js/extra-typings';
import type { CatalogueSection } from './catalogue.ts';
import { readCatalogue } from './list.ts';
import type { Terminal } from './terminal.ts';

/**
 * The command that the completion script runs to get the completions for the current word. If it prints
 * nothing, the shell completes file names.
 */
const WORDS_COMMAND = 'flatline completion words --';

const SCRIPTS: Readonly<Record<string, { readonly install: string; readonly script: string }>> = {
  bash: {
    install: 'eval "$(flatline completion bash)"    # in ~/.bashrc',
    script: `_flatline() {
  local IFS=$'\\n' word="\${COMP_WORDS[COMP_CWORD]}"
  COMPREPLY=($(compgen -W "$(${WORDS_COMMAND} "\${COMP_WORDS[@]:1:COMP_CWORD}" 2>/dev/null)" -- "$word"))
}
complete -o default -F _flatline flatline`,
  },
  zsh: {
    install: 'eval "$(flatline completion zsh)"    # in ~/.zshrc, after compinit',
    script: `_flatline() {
  local -a found
  found=(\${(f)"$(${WORDS_COMMAND} "\${(@)words[2,CURRENT]}" 2>/dev/null)"})
  (( \${#found} )) && compadd -a found || _files
}
compdef _flatline flatline`,
  },
  fish: {
    install: 'flatline completion fish > ~/.config/fish/completions/flatline.fish',
    script: `complete -c flatline -a '(${WORDS_COMMAND} (commandline -opc)[2..] (commandline -ct) 2>/dev/null)'`,
  },
};

/** Maps a flag or argument to the sections of `flatline list` that contain its possible values. */
const CATALOGUE_SECTIONS_BY_INPUT: Readonly<Record<string, readonly string[]>> = {
  scenario: ['scenarios'],
  '--detector': ['detectors'],
  '--from': ['detectors'],
  '--pattern': ['patterns'],
  '--suite': ['suites'],
  '--system': ['systems'],
  '--reporter': ['reporters'],
  '--model': ['models'],
  name: ['detectors', 'metrics', 'systems', 'patterns', 'faults'],
};

interface LazyCommand {
  readonly load: () => Promise<(terminal: Terminal) => unknown>;
}

/**
 * Creates the `completion` command.
 * @param commands All flatline commands, by name.
 */
export function completionCommand(terminal: Terminal, commands: Readonly<Record<string, LazyCommand>>) {
  const shells = Object.keys(SCRIPTS);
  return new Command('completion')
    .addArgument(
      new Argument(
        '<shell>',
        'your shell; the choice "words" is for internal use by the completion script',
      ).choices([...shells, 'words']),
    )
    .argument('[word...]', 'the words typed so far (passed by the completion script)')
    .addHelpText(
      'after',
      `\nTo enable completion:\n${shells.map((name) => `  ${SCRIPTS[name]!.install}`).join('\n')}`,
    )
    .action(async (shell, typed) => {
      if (shell !== 'words') {
        terminal.print(SCRIPTS[shell]!.script);
        return;
      }
      const [first = '', ...rest] = typed;
      const completions =
        rest.length === 0
          ? Object.keys(commands)
          : Object.hasOwn(commands, first)
            ? findCompletions(
                (await (
                  await commands[first]!.load()
                )(terminal)) as CommandUnknownOpts,
                rest,
                await readCatalogue(),
              )
            : [];
      const last = typed.at(-1) ?? '';
      const matches = completions.filter((word) => word.startsWith(last));
      if (matches.length > 0) terminal.print(matches.join('\n'));
    });
}

/** Returns the possible completions for the last word of `typed`, not yet filtered by prefix. */
function findCompletions(
  command: CommandUnknownOpts,
  typed: readonly string[],
  sections: readonly CatalogueSection[],
): string[] {
  const [first, ...rest] = typed;
  const subcommand = command.commands.find((child) => child.name() === first);
  if (subcommand && rest.length > 0) return findCompletions(subcommand, rest, sections);
  const last = typed.at(-1) ?? '';
  if (last.startsWith('-')) return command.options.flatMap(({ long }) => long ?? []);
  const before = typed.slice(0, -1);
  const flag = before.findLast((word) => word.startsWith('-'));
  const option = command.options.find(
    ({ long, short }) => flag !== undefined && [long, short].includes(flag),
  );
  // A variadic flag takes all words up to the next flag.
  if (option && (option.variadic || before.at(-1) === flag) && (option.required || option.optional))
    return option.argChoices ? [...option.argChoices] : listAcceptedNames(option.long ?? '', sections);
  if (command.commands.length > 0) return command.commands.map((child) => child.name());
  const positionals = command.registeredArguments;
  const positional = positionals[0]?.variadic ? positionals[0] : positionals[before.length];
  if (!positional) return [];
  return positional.argChoices ? [...positional.argChoices] : listAcceptedNames(positional.name(), sections);
}

function listAcceptedNames(input: string, sections: readonly CatalogueSection[]): string[] {
  const kinds = CATALOGUE_SECTIONS_BY_INPUT[input] ?? [];
  const names = sections.filter(({ name }) => kinds.includes(name)).flatMap(({ items }) => items);
  return names.map(({ name }) => name);
}
