/** Runs a role that is a command, and starts it again if it reports a lost connection by exiting. */
import type { Ms } from '../../../../base/model/cluster.ts';
import type {
  ConnectionCommand,
  ConnectionContext,
  ConnectionSettings,
} from '../../../../catalogue/systems/connection/define.ts';
import { CommandReports } from './reports.ts';

const RESTART_DELAY_MS: Ms = 200;

export interface CommandExit {
  readonly code: number | null | undefined;
  readonly signal: string | null | undefined;
  /** The uncaught error that ended the program. Only virtual time can see it. */
  readonly error?: unknown;
  /** Whether the program went on in the background, where it had to be killed. */
  readonly isInBackground?: boolean;
}

/** Starts programs, live or in virtual time. */
export interface CommandLauncher {
  /** Whether the role is being shut down, so that an exit is expected. */
  isStopping(): boolean;
  /**
   * @param readLine takes each line of output, and returns the line to log
   * @returns a promise of the program's exit, which rejects if the program cannot start
   */
  launch(readLine: (printed: string) => string): Promise<CommandExit>;
  sleep(length: Ms): Promise<void>;
  /** Writes a line of this length to the program's standard input. Virtual time has none. */
  sendMessage?(bytes: number): void;
}

export class CommandSupervisor {
  /** A line for the shell, or a program and its arguments. Its placeholders are filled in. */
  readonly command: string | readonly string[];
  /** The working directory. */
  readonly folder: string;
  /** Whether the program gets messages on its standard input. */
  readonly readsInput: boolean;
  readonly #reports: CommandReports;
  #launcher: CommandLauncher | undefined;

  constructor(
    definition: ConnectionCommand,
    context: ConnectionContext,
    settings: ConnectionSettings,
    folder: string,
  ) {
    this.readsInput = definition.send === 'stdin';
    const send = (text: string): void => this.#launcher?.sendMessage?.(text.length);
    this.#reports = new CommandReports(definition, context, settings, this.readsInput ? send : undefined);
    this.command = typeof definition.command === 'string' ? this.#reports.words[0]! : this.#reports.words;
    this.folder = folder;
  }

  /** Whether a connection is up whose loss only an exit can report. */
  get awaitsExit(): boolean {
    return this.#reports.awaitsExit;
  }

  /** Runs the command until the role is shut down. Rejects if it cannot start, or exits unexpectedly. */
  async run(launcher: CommandLauncher): Promise<void> {
    this.#launcher = launcher;
    while (!launcher.isStopping()) {
      const exit = await launcher.launch((printed) => this.#reports.readLine(printed));
      if (launcher.isStopping()) return;
      try {
        this.#reports.readExit(describeExit(exit), exit.isInBackground ?? false);
      } catch (error) {
        throw exit.error ?? error;
      }
      await launcher.sleep(RESTART_DELAY_MS);
    }
  }
}

export function describeExit({ code, signal }: CommandExit): string {
  return signal ? `signal ${signal}` : `exit code ${code}`;
}
