/** `flatline completion bash`: a script that completes commands, flags and names in a shell. The script asks this command for each word. */
import { Argument, Command, type CommandUnknownOpts } from '@commander-js/extra-typings';
import type { Kind } from './catalogue.ts';
import { readCatalogue } from './list.ts';
import type { Terminal } from './terminal.ts';

/** What a shell runs for each word: prints the words that may stand there. Unknown words are files, which the shell completes itself. */
const ASK = 'flatline completion words --';

const SCRIPTS: Readonly<Record<string, { readonly install: string; readonly script: string }>> = {
  bash: {
    install: 'eval "$(flatline completion bash)"    # in ~/.bashrc',
    script: `_flatline() {
  local IFS=$'\\n' word="\${COMP_WORDS[COMP_CWORD]}"
  COMPREPLY=($(compgen -W "$(${ASK} "\${COMP_WORDS[@]:1:COMP_CWORD}" 2>/dev/null)" -- "$word"))
}
complete -o default -F _flatline flatline`,
  },
  zsh: {
    install: 'eval "$(flatline completion zsh)"    # in ~/.zshrc, after compinit',
    script: `_flatline() {
  local -a found
  found=(\${(f)"$(${ASK} "\${(@)words[2,CURRENT]}" 2>/dev/null)"})
  (( \${#found} )) && compadd -a found || _files
}
compdef _flatline flatline`,
  },
  fish: {
    install: 'flatline completion fish > ~/.config/fish/completions/flatline.fish',
    script: `complete -c flatline -a '(${ASK} (commandline -opc)[2..] (commandline -ct) 2>/dev/null)'`,
  },
};

/** Which names a flag or an argument takes. */
const NAMES: Readonly<Record<string, readonly string[]>> = {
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

interface Loadable {
  readonly load: () => Promise<(terminal: Terminal) => unknown>;
}

/** @param commands all commands of flatline by name */
export function completionCommand(terminal: Terminal, commands: Readonly<Record<string, Loadable>>) {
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
      const found =
        rest.length === 0
          ? Object.keys(commands)
          : Object.hasOwn(commands, first)
            ? wordsFor(
                (await (
                  await commands[first]!.load()
                )(terminal)) as CommandUnknownOpts,
                rest,
                await readCatalogue(),
              )
            : [];
      const last = typed.at(-1) ?? '';
      const fitting = found.filter((word) => word.startsWith(last));
      if (fitting.length > 0) terminal.print(fitting.join('\n'));
    });
}

/** What may stand at the end of `typed`. */
function wordsFor(command: CommandUnknownOpts, typed: readonly string[], all: readonly Kind[]): string[] {
  const [first, ...rest] = typed;
  const below = command.commands.find((one) => one.name() === first);
  if (below && rest.length > 0) return wordsFor(below, rest, all);
  const last = typed.at(-1) ?? '';
  if (last.startsWith('-')) return command.options.flatMap(({ long }) => long ?? []);
  const before = typed.slice(0, -1);
  const flag = before.findLast((word) => word.startsWith('-'));
  const option = command.options.find(
    ({ long, short }) => flag !== undefined && [long, short].includes(flag),
  );
  // a flag with several values takes all words up to the next flag
  if (option && (option.variadic || before.at(-1) === flag) && (option.required || option.optional))
    return option.argChoices ? [...option.argChoices] : namesOf(option.long ?? '', all);
  if (command.commands.length > 0) return command.commands.map((one) => one.name());
  const places = command.registeredArguments;
  const place = places[0]?.variadic ? places[0] : places[before.length];
  if (!place) return [];
  return place.argChoices ? [...place.argChoices] : namesOf(place.name(), all);
}

function namesOf(place: string, all: readonly Kind[]): string[] {
  const kinds = NAMES[place] ?? [];
  const names = all.filter(({ name }) => kinds.includes(name)).flatMap(({ items }) => items);
  return names.map(({ name }) => name);
}
