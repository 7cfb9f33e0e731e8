/** The top level of the CLI: selects the command, runs it, and maps every outcome to an exit code. */

import { Command, CommanderError, type CommandUnknownOpts } from '@commander-js/extra-typings';
import { containProcess, containTask, hasLoadedUserCode } from '../../base/side-effects/contain.ts';
import { exitProcess } from '../../base/side-effects/fatal.ts';
import { asFlatlineError, EXIT_CODES, type ExitCode, FlatlineError } from '../../base/util/errors.ts';
import { docsPagePath, flatlineVersion } from '../../base/util/host.ts';
import { wrapHelp } from './help.ts';
import { warnIfLatestIsOutdated } from './newer-runs.ts';
import { warnIfSettingsRepeated, warnIfSystemFlagRepeated } from './repeated-settings.ts';
import { createProcessTerminal, flushProcessOutput, type Terminal } from './terminal.ts';
import { commanderUsageError, rejectFlagsAsValues, UnknownFlagError } from './usage-errors.ts';

const EXIT_CODES_HELP = `
Exit codes:
  0    success
  1    run: a check against a threshold failed
       compare: a metric got worse
       tune: a change of settings is recommended
  2    run, outage: a check is inconclusive
       compare: a metric looks worse, but is undecided
       tune: there is too little data for a recommendation
  3    run, compare: a run is invalid, for example because Toxiproxy failed
       tune: no configuration meets the targets
  64   invalid input
  69   a dependency or resource is unavailable: Toxiproxy, a port, disk space
  70   a bug in flatline
  130  the command was interrupted (run saves its results so far)`;

interface CommandEntry {
  /** An imperative label that fits on one line of `flatline --help`. */
  readonly description: string;
  /** The pages in docs/ that are listed at the end of the command's help. */
  readonly guides: readonly string[];
  readonly load: () => Promise<(terminal: Terminal) => unknown>;
}

/** The top of `flatline --help`: the two jobs of flatline, each with commands to start with. */
const INTRODUCTION = `Benchmark failure detectors and timeouts under latency, loss and partitions:
  flatline run crash lossy-link -d phi chen --simulate 1h
  flatline tune --system kafka --settings consumer.properties

Find the bugs in your own heartbeat code, such as a WebSocket client:
  flatline init --connection src/feed.ts
  flatline run --project heartbeat`;

const LAST_GROUP = 'Setup:';
const HELP_COMMAND = ['help [command]', 'Show the help for a command'] as const;

/**
 * All commands, by their heading in `flatline --help` and in that order. The top-level help needs only this
 * table, because a command's module is loaded when the command is used. Each command also imports its
 * dependencies lazily, to keep its own help fast.
 */
const COMMAND_GROUPS: Readonly<Record<string, Readonly<Record<string, CommandEntry>>>> = {
  'Test and benchmark:': {
    run: {
      description: 'Run fault scenarios against your code, detectors or a cluster',
      guides: ['run.md', 'applications.md', 'connections.md', 'systems.md', 'patterns.md'],
      load: async () => (await import('./run.ts')).runCommand,
    },
    compare: {
      description: 'Check two runs, commits or baselines for regressions',
      guides: ['ci.md'],
      load: async () => (await import('./compare.ts')).compareCommand,
    },
    tune: {
      description: 'Evaluate timeouts from a settings file, log or heartbeat trace',
      guides: ['timeout.md', 'prometheus.md', 'agents.md'],
      load: async () => (await import('./tune/index.ts')).tuneCommand,
    },
    cliff: {
      description: 'Find the shortest pause or delay that causes a false positive',
      guides: ['run.md'],
      load: async () => (await import('./cliff.ts')).cliffCommand,
    },
    bench: {
      description: 'Measure detector overhead: time per heartbeat, memory per peer',
      guides: ['overhead.md', 'detectors.md'],
      load: async () => (await import('./bench.ts')).benchCommand,
    },
  },
  'Running clusters:': {
    outage: {
      description: 'Inject a fault with your own command and measure write downtime',
      guides: ['outage.md'],
      load: async () => (await import('./outage.ts')).outageCommand,
    },
    watch: {
      description: 'Monitor and record heartbeats; warn before a peer is suspected',
      guides: ['watch.md'],
      load: async () => (await import('./watch/index.ts')).watchCommand,
    },
    letter: {
      description: 'Summarize a week of `flatline watch` as a chat message',
      guides: ['watch.md'],
      load: async () => (await import('./letter.ts')).letterCommand,
    },
  },
  'Results and traces:': {
    explain: {
      description: 'Explain a false positive, detector, system, fault or metric',
      guides: ['explain.md', 'json.md'],
      load: async () => (await import('./explain.ts')).explainCommand,
    },
    report: {
      description: 'Regenerate the reports of a finished or killed run',
      guides: ['results.md', 'figures.md'],
      load: async () => (await import('./report.ts')).reportCommand,
    },
    trace: {
      description: 'Import, record, generate, inspect or export heartbeat traces',
      guides: ['record.md'],
      load: async () => (await import('./trace/index.ts')).traceCommand,
    },
  },
  'Scenarios and detectors:': {
    init: {
      description: 'Create a project for your own code or for detectors, with CI',
      guides: ['applications.md', 'connections.md', 'getting-started.md', 'ci.md'],
      load: async () => (await import('./init.ts')).initCommand,
    },
    list: {
      description: 'List the built-in scenarios, detectors, systems and more',
      guides: ['reference.md'],
      load: async () => (await import('./list.ts')).listCommand,
    },
    validate: {
      description: 'Check scenario files without running them',
      guides: ['scenarios.md'],
      load: async () => (await import('./validate.ts')).validateCommand,
    },
    detectors: {
      description: 'Create a detector, or check that one obeys the required rules',
      guides: ['detectors.md'],
      load: async () => (await import('./detectors.ts')).detectorsCommand,
    },
  },
  'Distributed runs:': {
    merge: {
      description: 'Combine shards, or runs of different scenarios, into one run',
      guides: ['reference/running.md'],
      load: async () => (await import('./merge.ts')).mergeCommand,
    },
    worker: {
      description: 'Process jobs for runs started with --workers',
      guides: ['reference/running.md'],
      load: async () => (await import('./worker.ts')).workerCommand,
    },
  },
  [LAST_GROUP]: {
    doctor: {
      description: 'Check that Toxiproxy works and that timers are accurate',
      guides: ['install.md', 'troubleshooting.md', 'limits.md', 'evidence.md'],
      load: async () => (await import('./doctor.ts')).doctorCommand,
    },
    completion: {
      description: 'Print a shell completion script for bash, zsh or fish',
      guides: ['install.md'],
      load: async () => {
        const { completionCommand } = await import('./completion.ts');
        return (terminal) => completionCommand(terminal, CLI_COMMANDS);
      },
    },
  },
};

export const CLI_COMMANDS: Readonly<Record<string, CommandEntry>> = Object.assign(
  {},
  ...Object.values(COMMAND_GROUPS),
);

/** Runs the CLI as the only work of this process. */
export async function runProcess(argv: readonly string[]): Promise<void> {
  const terminal = createProcessTerminal();
  containProcess();
  const exitCode = await main(argv, terminal);
  process.exitCode = exitCode;
  if (!hasLoadedUserCode()) return;
  // A detector may have left a timer or a socket open.
  await flushProcessOutput();
  exitProcess(exitCode);
}

/** Runs the CLI with the given arguments, and returns the exit code. */
export async function main(argv: readonly string[], terminal = createProcessTerminal()): Promise<ExitCode> {
  terminal.args = argv;
  const program = new Command('flatline')
    .description(INTRODUCTION)
    .version(flatlineVersion(), '-V, --version', 'print the version')
    .helpOption('-h, --help', 'show this help')
    .showSuggestionAfterError()
    .commandsGroup(LAST_GROUP)
    .helpCommand(...HELP_COMMAND)
    // Listing only the name of each command leaves room for its description on the same line.
    .configureHelp({ subcommandTerm: (command) => command.name() })
    .addHelpText('after', `${EXIT_CODES_HELP}\n${formatManualLinks()}`)
    .configureOutput({
      writeOut: (text) => void terminal.stdout.write(wrapHelp(text, terminal.stdout.columns)),
      writeErr: (text) => void terminal.stderr.write(text),
      // Commander's errors are not printed here, because `exitOverride` throws them as flatline errors.
      outputError: () => undefined,
    });
  program.exitOverride((error) => throwCommanderExit(error, program));
  program.hook('preAction', async (_, command) => {
    const system = command.getOptionValue('system');
    warnIfSystemFlagRepeated(system, argv, terminal);
    await warnIfSettingsRepeated(system, terminal);
    await warnIfLatestIsOutdated(command, terminal);
  });
  try {
    for (const command of await loadCommands(argv, terminal))
      program.addCommand(inheritSettings(command, program) as never);
    // `-v` is an alias of `--version`, as in many other programs.
    const args = argv[0] === '-v' ? ['--version'] : [...argv];
    rejectFlagsAsValues(program, args);
    await containTask(() => program.parseAsync(args, { from: 'user' })).catch(async (error: unknown) => {
      if (!(error instanceof UnknownFlagError)) throw error;
      throw await (await import('./guessed-flags.ts')).explainUnknownFlag(error, args);
    });
    return terminal.exitCode;
  } catch (error) {
    if (error instanceof FlatlineError && error.code === 'detector-failed') {
      // The command may have printed this error already. It overrides a verdict, which the detector has spoilt.
      if (terminal.exitCode === error.exit) return error.exit;
      terminal.exitCode = EXIT_CODES.ok;
    }
    // A CommanderError means that Commander has already printed the help or the version.
    const exit =
      error instanceof CommanderError
        ? error.exitCode === 0
          ? EXIT_CODES.ok
          : EXIT_CODES.input
        : await reportError(await prepareErrorForUser(error, argv), terminal);
    // If the command has already set a failure exit code, keep that code. For example, a run may fail its
    // checks and then also fail to write its report.
    return terminal.exitCode === EXIT_CODES.ok ? exit : terminal.exitCode;
  }
}

async function reportError(error: unknown, terminal: Terminal): Promise<ExitCode> {
  const exit = terminal.fail(error);
  const summary = terminal.env['GITHUB_STEP_SUMMARY'];
  if (summary) (await import('./job-summary.ts')).appendErrorToJobSummary(summary, error);
  return exit;
}

/**
 * Prepares an error for printing: masks passwords from the arguments, which the message may quote, and tells
 * the user how to get a larger heap after an out-of-memory error.
 */
async function prepareErrorForUser(error: unknown, argv: readonly string[]): Promise<unknown> {
  const hasLogin = argv[0] === 'outage' || argv.some((arg) => /:.*@/s.test(arg));
  const secrets = hasLogin ? await import('../../base/secrets/hide.ts') : undefined;
  const hide = secrets?.createSecretRedactor(argv) ?? ((text: string): string => text);
  const flatlineError = asFlatlineError(error);
  // A bug keeps its original error, whose stack trace is printed.
  const shown = flatlineError.code === 'internal' ? error : flatlineError;
  if (flatlineError.code !== 'out-of-memory') return secrets?.redactError(shown, hide) ?? shown;
  return (await import('../../base/util/memory.ts')).withLargerHeapHint(flatlineError, argv.map(hide));
}

/**
 * Loads the command that the user typed. If there is no such command, returns stubs of all commands, which
 * are enough for the help and for "did you mean" suggestions.
 */
async function loadCommands(argv: readonly string[], terminal: Terminal): Promise<CommandUnknownOpts[]> {
  // Some package managers pass on the `--` that precedes the arguments of a script.
  const [first = '', second = ''] = argv.filter((arg) => arg !== '--');
  const typed = first === 'help' ? second : first;
  if (!Object.hasOwn(CLI_COMMANDS, typed))
    return Object.entries(COMMAND_GROUPS).flatMap(([group, commands]) =>
      Object.entries(commands).map(([name, { description }]) =>
        new Command(name).description(description).helpGroup(group),
      ),
    );
  const { description, guides, load } = CLI_COMMANDS[typed]!;
  const command = (await (await load())(terminal)) as CommandUnknownOpts;
  return [command.description(description).addHelpText('afterAll', formatGuideLinks(guides))];
}

function formatManualLinks(): string {
  return `
Your own code: ${docsPagePath('applications.md')}
Detectors:     ${docsPagePath('getting-started.md')}
All guides:    ${docsPagePath('README.md')}`;
}

function formatGuideLinks(pages: readonly string[]): string {
  return `\nGuide: ${pages.map(docsPagePath).join('\n       ')}`;
}

function inheritSettings(command: CommandUnknownOpts, program: CommandUnknownOpts): CommandUnknownOpts {
  for (const child of command.commands) inheritSettings(child, program);
  command.copyInheritedSettings(program);
  // A subcommand list would show the inherited `help` command under the top-level heading "Setup:". Declaring
  // `help` again avoids that.
  if (command.commands.length > 0) command.helpCommand(...HELP_COMMAND);
  return command.exitOverride((error) => throwCommanderExit(error, command));
}

function throwCommanderExit(error: CommanderError, command: CommandUnknownOpts): never {
  throw error.exitCode === 0 || error.code === 'commander.help' ? error : commanderUsageError(error, command);
}
