/**
 * One node of a system in virtual time. It starts, stops and restarts the node's processes as a live run
 * does.
 */
import { closeSync, openSync, writeSync } from 'node:fs';
import { env } from 'node:process';
import type { Ms } from '../../../base/model/cluster.ts';
import { addEnvFileSecrets } from '../../../base/programs/env-files.ts';
import type { Rng } from '../../../base/stats/random.ts';
import { ensureFolder } from '../../../base/util/files.ts';
import type { Member, NodeProcessSpec } from '../../../catalogue/systems/run/shared/define.ts';
import { type JournalWriter, RECORD_KIND } from '../../../trace/journal.ts';
import type { UndoFault } from '../../cluster/cluster.ts';
import { addRoundedDelay } from '../../cluster/simulated/event-queue.ts';
import type { SystemJournals } from '../system-journals.ts';
import {
  createNoSuchProcessError,
  createStartTimeoutError,
  createUnexpectedExitError,
  emptyNodeFolder,
  formatCommandWithVariables,
  isCommandCalled,
  MAX_RELAUNCHES_BEFORE_TRIAL,
  OutputTail,
  RELAUNCH_DELAY_MS,
  START_TIMEOUT_MS,
  writeMissingFiles,
} from '../system-processes.ts';
import type { VirtualNode } from './cluster.ts';
import type { VirtualMachine } from './machine.ts';
import { parseNodeCommand, resolveMainFile } from './node-command.ts';
import type { VirtualProcess } from './runtime/process.ts';
import type { ProgramSimulation } from './simulation.ts';
import { buildTrafficRecords } from './traffic-records.ts';

/**
 * A process takes up to this long to start. A judgement call: without it, the timers of all nodes would fire
 * at the same instants, which they never do live.
 */
const MAX_START_DELAY_MS: Ms = 100;

interface SystemNodeOptions {
  readonly member: Member;
  readonly machine: VirtualMachine;
  readonly simulation: ProgramSimulation;
  readonly journals: SystemJournals;
  /** Calls the system's `start`. */
  listProcesses(): Promise<readonly NodeProcessSpec[]>;
}

export class VirtualSystemNode implements VirtualNode {
  readonly machine: VirtualMachine;
  readonly #options: SystemNodeOptions;
  readonly #random: Rng;
  readonly #logPath: string;
  /** The file descriptor of the log. */
  readonly #log: number;
  /** The processes that should be running. The exit of any other process is expected. */
  readonly #processes = new Map<VirtualProcess, NodeProcessSpec>();
  /** The journal of an incarnation that is shutting down. */
  #closing: JournalWriter | undefined;
  #crashes = 0;
  /** Whether the directory was emptied since the node last went down. */
  #hasLostState = false;
  #hasTrialBegun = false;

  constructor(options: SystemNodeOptions) {
    const { member, machine, simulation, journals } = options;
    this.machine = machine;
    this.#options = options;
    this.#random = simulation.random.fork('start', member.name);
    this.#logPath = journals.getLogPath(member);
    this.#log = openSync(this.#logPath, 'a');
    ensureFolder(member.folder);
  }

  /** Whether the node is a server, to which other nodes can connect or send. */
  get acceptsPeers(): boolean {
    const handles = [...this.#processes.keys()].flatMap((running) => [...running.handles]);
    return handles.some((handle) => handle.acceptsPeers?.());
  }

  /** Starts the node's processes one after another, and resolves when the last is ready. */
  async start(): Promise<void> {
    this.#options.simulation.observer.recordNodeEvent({ kind: 'started', node: this.#options.member.name });
    for (const spec of await this.#options.listProcesses()) await this.#launch(spec);
  }

  /** Called at time 0 of the trial. */
  go(): void {
    this.#hasTrialBegun = true;
    this.machine.takeTraffic();
  }

  async crash(grace?: Ms): Promise<void> {
    const { member, journals, simulation } = this.#options;
    this.#crashes++;
    this.#hasLostState = false;
    this.#processes.clear();
    this.#closing ??= journals.detach(member.number, grace !== undefined);
    await this.machine.stop(grace);
    simulation.observer.recordNodeEvent({ kind: 'exited', node: member.name });
    if (grace !== undefined) this.#closing?.write({ kind: RECORD_KIND.ended, at: simulation.now() });
    this.#closeJournal();
  }

  loseState(): void {
    this.#hasLostState = true;
    emptyNodeFolder(this.#options.member);
  }

  restart(): Promise<void> {
    // What the kernel has answered while the node was down is not the program's traffic.
    this.machine.takeTraffic();
    // The journal is opened first, because peers may hear from the node before it is ready.
    this.#options.journals.reopen(this.#options.member.number);
    return this.start();
  }

  killProcess(name: string): UndoFault {
    const killed = [...this.#processes].filter(([, { command }]) => isCommandCalled(command, name));
    if (killed.length === 0) throw createNoSuchProcessError(this.#options.member, name);
    for (const [running] of killed) {
      this.#processes.delete(running);
      running.kill();
    }
    const crashes = this.#crashes;
    return async () => {
      // After a crash, it is the restart of the node that starts these processes again.
      for (const [, spec] of killed) if (this.#crashes === crashes) await this.#launch(spec);
    };
  }

  /** Called at the end of the trial, however it ends. */
  close(): void {
    this.#processes.clear();
    this.#closing ??= this.#options.journals.detach(this.#options.member.number);
    this.#closeJournal();
    closeSync(this.#log);
  }

  /**
   * Starts a process, and resolves when it is ready or has been stopped.
   * @param relaunches How often the process has been started again after `exitsOnSuspicion`.
   */
  async #launch(spec: NodeProcessSpec, relaunches = 0): Promise<void> {
    const { member, simulation, journals } = this.#options;
    const command = parseNodeCommand(spec.command, member.name, spec.environment);
    writeMissingFiles(member, spec);
    journals.noteGivenFiles(member, spec);
    const file = resolveMainFile(command, member.folder);
    addEnvFileSecrets(spec.command, member.folder);
    simulation.observer.recorder.hideSecretsOf(formatCommandWithVariables(spec));
    const tail = new OutputTail();
    const ready = Promise.withResolvers<void>();
    const launched = this.machine.launch({
      argv: [file, ...command.args],
      env: { ...env, ...command.environment },
      cwd: member.folder,
      onLine: (line) => {
        tail.add(line);
        writeSync(this.#log, `${line}\n`);
        journals.interpretLine(member.number, line);
        if (line.search(spec.ready) !== -1) ready.resolve();
      },
      onExit: ({ code, signal }) => {
        const mayRelaunch = this.#hasTrialBegun || relaunches < MAX_RELAUNCHES_BEFORE_TRIAL;
        if (!this.#processes.has(launched)) ready.resolve();
        else if (spec.exitsOnSuspicion && mayRelaunch) {
          cancelTimeout();
          this.#suspectAndRelaunch(launched, spec, relaunches + 1).then(ready.resolve, (error: unknown) =>
            simulation.fail(error),
          );
        } else {
          const reason = signal ? `signal ${signal}` : `exit code ${code}`;
          simulation.observer.recordNodeEvent({ kind: 'exited', node: member.name, reason });
          const exit = { reason, tail, log: this.#logPath, hasLostState: this.#hasLostState };
          const error = createUnexpectedExitError(member, spec, exit);
          if (error.code === 'unsupported') simulation.skip(error.message);
          else simulation.fail(error);
        }
      },
    });
    this.#processes.set(launched, spec);
    this.#after(this.#random.float() * MAX_START_DELAY_MS, () => launched.importFile(file));
    const cancelTimeout = this.#after(START_TIMEOUT_MS, () =>
      simulation.fail(createStartTimeoutError('invalid-run', member, spec, { tail, log: this.#logPath })),
    );
    await ready.promise;
    cancelTimeout();
  }

  /** Records the exit of a process as a suspicion, and starts it again unless a fault has stopped it. */
  async #suspectAndRelaunch(
    exited: VirtualProcess,
    spec: NodeProcessSpec,
    relaunches: number,
  ): Promise<void> {
    const { member, simulation, journals } = this.#options;
    journals.suspectOnlyPeer(member.number);
    await simulation.sleep(RELAUNCH_DELAY_MS);
    if (this.#processes.delete(exited)) await this.#launch(spec, relaunches);
  }

  /** Returns a function that cancels the call. */
  #after(delay: Ms, call: () => void): () => void {
    const { queue } = this.#options.simulation;
    return queue.at(addRoundedDelay(queue.now(), delay), call);
  }

  #closeJournal(): void {
    const journal = this.#closing;
    this.#closing = undefined;
    if (!journal) return;
    this.#options.journals.recordExit(this.#options.member.number);
    const records = buildTrafficRecords(this.machine.takeTraffic(), this.#options.simulation.now());
    for (const record of records) journal.write(record);
    journal.close();
  }
}
