/** One incarnation of the server or of a client of a connection system, in virtual time. */

import { dirname } from 'node:path';
import type { ApplicationTraffic } from '../../../base/model.ts';
import { getErrorMessage } from '../../../base/util/errors.ts';
import { importUserModule } from '../../../base/util/modules.ts';
import type { ConnectionCommand, ConnectionContext } from '../../../catalogue/systems/connection/define.ts';
import { COMMAND_RESTART_DELAY_MS, CommandReports } from '../connection/command-reports.ts';
import type { EndRecorder } from '../connection/end-recorder.ts';
import { ReportedConnections } from '../connection/role-connections.ts';
import { type LoadedRole, selectRole } from '../connection/role-definition.ts';
import { roleExitedError, roleThrewError } from '../connection/role-errors.ts';
import type { RoleAddress } from '../connection/role-messages.ts';
import { getTestedSystem } from '../connection/tested-system.ts';
import type { VirtualMachine } from './machine.ts';
import { parseNodeCommand, resolveMainFile } from './node-command.ts';
import type { VirtualExit, VirtualProcess } from './runtime/process.ts';
import type { ProgramSimulation } from './simulation.ts';

interface VirtualRoleOptions {
  readonly simulation: ProgramSimulation;
  readonly machine: VirtualMachine;
  readonly recorder: EndRecorder;
  /** Where the server listens. */
  readonly address: RoleAddress;
  onLine(line: string): void;
  onConnect(): void;
}

export class VirtualRole {
  /** Whether the role's function has returned, or its command has been started. */
  hasStarted = false;
  readonly #options: VirtualRoleOptions;
  readonly #file: string;
  readonly #connections: ReportedConnections;
  readonly #context: ConnectionContext;
  /** The process that loads the user's module, and runs the role unless that is a command. */
  readonly #host: VirtualProcess;
  #isCommand = false;
  #isStopping = false;

  /** Starts the role. If it fails, so does the simulation. */
  constructor(options: VirtualRoleOptions) {
    const { simulation, machine, recorder, address, onLine, onConnect } = options;
    const { scheduler, queue, plan } = simulation;
    const { opinions } = recorder;
    this.#options = options;
    this.#file = getTestedSystem(plan).file;
    this.#connections = new ReportedConnections(
      (event) => {
        // The monotonic clock of a simulated process is its own, so the event needs the time of the simulation.
        const at = BigInt(Math.round(1e6 * queue.now()));
        this.#reportToHarness(() => recorder.recordEvent(opinions, { ...event, at }));
      },
      () => this.#reportToHarness(() => recorder.recordUnmatchedDown()),
    );
    this.#context = {
      host: address.host,
      port: address.port,
      up: (connection, send) => this.#connections.up(connection, send),
      down: (connection, reason) => this.#connections.down(connection, reason),
    };
    this.#host = machine.launch({
      env: process.env,
      onLine,
      onConnect,
      onExit: (how) => this.#onHostExit(how),
    });
    // As in a live run, the process stays when the role has nothing left to do.
    this.#host.handles.add({ hasRef: () => true, release: () => undefined });
    this.#host.post(() => {
      this.#start().catch((thrown: unknown) => scheduler.callHarness(() => this.#fail(thrown)));
    });
  }

  /** Makes the exit of the role's processes expected. */
  expectExit(): void {
    this.#isStopping = true;
  }

  /** Returns a function that stops the traffic. */
  startTraffic(traffic: ApplicationTraffic): () => void {
    let stop: (() => void) | undefined;
    this.#host.post(() => {
      stop = this.#connections.startTraffic(traffic);
    });
    return () => this.#host.post(() => stop?.());
  }

  /** Runs in the role's process. */
  async #start(): Promise<void> {
    const { simulation, recorder } = this.#options;
    const selection = {
      file: this.#file,
      role: recorder.role,
      settings: getTestedSystem(simulation.plan).settings,
    };
    const { definition, settings } = selectRole(await importUserModule(this.#file), selection);
    if (typeof definition === 'function') await definition(this.#context, settings);
    else simulation.scheduler.callHarness(() => this.#replaceWithCommand(definition, settings));
    this.hasStarted = true;
  }

  #replaceWithCommand(definition: ConnectionCommand, settings: LoadedRole['settings']): void {
    const { simulation, machine, recorder, onLine, onConnect } = this.#options;
    this.#isCommand = true;
    this.#host.kill();
    const reports = new CommandReports(definition, this.#context, settings);
    const written = typeof definition.command === 'string' ? reports.words[0]! : reports.words;
    const command = parseNodeCommand(written, `the ${recorder.role}`);
    const cwd = dirname(this.#file);
    const mainFile = resolveMainFile(command, cwd);
    const launch = (): void => {
      if (this.#isStopping) return;
      const launched = machine.launch({
        cwd,
        argv: [mainFile, ...command.args],
        env: { ...process.env, ...command.environment },
        onLine: (line) => onLine(reports.readLine(line)),
        onConnect,
        onExit,
      });
      launched.importFile(mainFile);
    };
    const onExit = (how: VirtualExit): void => {
      if (this.#isStopping) return;
      try {
        reports.readExit(describeExit(how));
        void simulation.sleep(COMMAND_RESTART_DELAY_MS).then(launch);
      } catch (error) {
        this.#fail(how.error ?? error);
      }
    };
    launch();
  }

  /** The code after a `process.exit()` that was caught still runs, and must not be heard. */
  #reportToHarness(report: () => void): void {
    if (this.#isCommand || !this.#host.hasEnded) this.#options.simulation.scheduler.callHarness(report);
  }

  #onHostExit(how: VirtualExit): void {
    if (this.#isStopping || this.#isCommand) return;
    const { simulation, recorder } = this.#options;
    const failed = { file: this.#file, role: recorder.role, logPath: recorder.logPath };
    simulation.fail(
      how.error ? roleThrewError(failed, how.error) : roleExitedError(failed, describeExit(how)),
    );
  }

  #fail(thrown: unknown): void {
    if (this.#isStopping) return;
    const { simulation, recorder } = this.#options;
    const { message = getErrorMessage(thrown), stack = '' } = Object(thrown) as Partial<Error>;
    const failed = { file: this.#file, role: recorder.role, logPath: recorder.logPath };
    simulation.fail(roleThrewError(failed, { message: String(message), stack: String(stack) }));
  }
}

function describeExit({ code, signal }: VirtualExit): string {
  return signal ? `signal ${signal}` : `exit code ${code}`;
}
