/** Runs a role that is a command. */
import { spawn } from 'node:child_process';
import { writeSync } from 'node:fs';
import { createInterface } from 'node:readline';
import type {
  ConnectionCommand,
  ConnectionContext,
  ConnectionSettings,
} from '../../../catalogue/systems/connection/define.ts';
import { COMMAND_RESTART_DELAY_MS, CommandReports } from './command-reports.ts';

const STDOUT = 1;

export class RoleCommand {
  readonly #reports: CommandReports;
  readonly #needsShell: boolean;
  readonly #folder: string;
  #isStopping = false;

  /** @param folder the working directory of the command */
  constructor(
    definition: ConnectionCommand,
    context: ConnectionContext,
    settings: ConnectionSettings,
    folder: string,
  ) {
    this.#reports = new CommandReports(definition, context, settings);
    this.#needsShell = typeof definition.command === 'string';
    this.#folder = folder;
  }

  /** Runs the command until SIGTERM has ended it. Rejects if it cannot start, or exits unexpectedly. */
  async run(): Promise<void> {
    // The command gets the signal too, and this process must stay while the command shuts down.
    process.on('SIGTERM', () => {
      this.#isStopping = true;
    });
    while (!this.#isStopping) {
      const exitReason = await this.#runOnce();
      if (this.#isStopping) return;
      this.#reports.readExit(exitReason);
      await new Promise((resolve) => setTimeout(resolve, COMMAND_RESTART_DELAY_MS));
    }
  }

  /** Resolves with the exit code or signal. */
  #runOnce(): Promise<string> {
    const [program = '', ...programArguments] = this.#reports.words;
    const child = spawn(program, programArguments, {
      cwd: this.#folder,
      shell: this.#needsShell,
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    for (const input of [child.stdout, child.stderr])
      createInterface({ input }).on('line', (line) => writeSync(STDOUT, `${this.#reports.readLine(line)}\n`));
    return new Promise((resolve, reject) => {
      child.on('error', reject);
      child.on('close', (code, signal) => resolve(signal ? `signal ${signal}` : `exit code ${code}`));
    });
  }
}
