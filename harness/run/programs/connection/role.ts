/** Starts and controls the process that runs the server or a client of a connection system. */
import { type ChildProcess, fork } from 'node:child_process';
import { closeSync, openSync } from 'node:fs';
import type { Ms } from '../../../base/model/cluster.ts';
import type { Callee } from '../../../base/model/fault.ts';
import type { RoleNotice } from '../../../base/notice.ts';
import {
  listDescendantsOutsideGroup,
  type ProcessIdentity,
  signalProcesses,
} from '../../../base/platform/process-tree.ts';
import {
  hasSignals,
  INDEPENDENT_CHILD_OPTIONS,
  PAUSE_SIGNAL,
  type PauseOrResumeSignal,
  RESUME_SIGNAL,
  signalNodeProcessGroup,
  signalProcessGroup,
} from '../../../base/platform/signals.ts';
import { addProgramSecrets } from '../../../base/secrets/program-secrets.ts';
import { FlatlineError } from '../../../base/util/errors.ts';
import { formatDuration } from '../../../base/util/format-time.ts';
import { childProcessScriptPath } from '../../../base/util/host.ts';
import { getBundleVariables } from '../../../base/util/loading/loading-scope.ts';
import type { ServerTraits } from '../../../catalogue/systems/connection/addresses/rules.ts';
import type { PageConditions } from '../../../catalogue/systems/connection/page/state.ts';
import { PortTakenError } from '../../cluster/live/processes.ts';
import type { ProcessWatcher } from '../../cluster/live/reaper.ts';
import type { ProgramObservation } from '../event-log/program-probe.ts';
import { describeExceededLimit } from '../runaway-limits.ts';
import { explainWrongListener } from './command/startup-problems.ts';
import { describeExit } from './command/supervisor.ts';
import type { OpeningStep } from './opening.ts';
import type { RoleSelection } from './role-definition.ts';
import {
  MAX_ROLE_START_TIME_MS,
  roleExitedError,
  roleStartTimeoutError,
  roleStuckError,
  roleThrewError,
} from './role-errors.ts';
import { RoleLimits, readRoleResources } from './role-limits.ts';
import type {
  MessageFromRole,
  MessageToRole,
  RoleAddress,
  RoleCounters,
  RoleEvent,
  RoleOrder,
  RoleTraffic,
} from './role-messages.ts';
import { RoleWatchdog } from './role-watchdog.ts';

/** Long enough for the processes of a whole suite to load at once on a busy machine. A judgement call. */
const MAX_LOAD_TIME_MS: Ms = 120_000;
/** Far longer than any delay that a valid trial tolerates with the usual timeouts. A judgement call. */
const MAX_ANSWER_TIME_MS: Ms = 30_000;

export interface RoleOptions extends RoleSelection {
  /** The file that receives stdout and stderr. */
  readonly logPath: string;
  readonly reaper: ProcessWatcher;
  /** The words before a command that run it on the role's host (default: none). */
  readonly launcher?: readonly string[];
  /** Whether the role runs a command, which may be a shell with children of its own. */
  readonly isCommand?: boolean;
  /** Whether a server may listen on UDP instead of TCP. */
  readonly carriesUdp?: boolean;
  /** The library to preload if the role is a command, so that its wall clock can be stepped. */
  readonly wallClockLibrary?: string | undefined;
  /** How long the event loop may be blocked, apart from stalls and freezes. */
  readonly maxAnswerTime?: Ms;
  onEvent(event: RoleEvent): void;
  onObservations?(observations: readonly ProgramObservation[]): void;
  /** Called when a server listens, which can be before its function returns, and when it closes its port. */
  onListening?(isListening: boolean): void;
  /** Called if `down()` gets a value that `up()` never got, while a connection is up. */
  onUnmatchedDown?(): void;
  onServerTraits?(traits: ServerTraits): void;
  onOpeningStep?(step: OpeningStep): void;
  onNotice?(notice: RoleNotice): void;
}

interface PendingOrder {
  readonly kind: RoleOrder['kind'];
  began(): void;
  done(): void;
}

/**
 * Starts a process for a role, and resolves when it has loaded the user's module. Loading takes CPU time, so
 * launch all roles before you `start` any of them.
 */
export async function launchRole(options: RoleOptions): Promise<RoleProcess> {
  const role = new RoleProcess(options);
  await role.load();
  return role;
}

/** The process of a role. It leads a process group, so signals also reach the programs that it starts. */
export class RoleProcess {
  /**
   * Rejects when the user's code throws or blocks, or when the process exits unexpectedly. Never resolves.
   */
  readonly failure: Promise<never>;
  /** Resolves when the process has exited. */
  readonly ended: Promise<void>;
  readonly pid: number;
  readonly #options: RoleOptions;
  readonly #child: ChildProcess;
  readonly #pending = new Map<number, PendingOrder>();
  readonly #watchdog: RoleWatchdog;
  readonly #limits = new RoleLimits(() => readRoleResources(this.pid));
  #reject: (error: Error) => void = () => undefined;
  #nextOrderId = 0;
  #port: number | undefined;
  #isFrozen = false;
  #isStopping = false;
  /** Set once close() was called. An exit is then expected, but an uncaught error is still a failure. */
  #isClosing = false;
  #hasEnded = false;
  /** The descendants that have been seen outside the process group. */
  #outsiders: readonly ProcessIdentity[] = [];
  #counters: RoleCounters = {
    usage: undefined,
    recentDelays: [],
    timers: undefined,
    intervals: 0,
    upCalls: 0,
    canClose: false,
    hasOffered: false,
    wallClockProblem: undefined,
  };

  constructor(options: RoleOptions) {
    this.#options = options;
    this.failure = new Promise((_, reject) => {
      this.#reject = reject;
    });
    this.failure.catch(() => undefined);

    const log = openSync(options.logPath, 'a');
    const [execPath, ...execArgv] = [...(options.launcher ?? []), process.execPath];
    this.#child = fork(childProcessScriptPath('role-host', import.meta.url), {
      ...(execArgv.length > 0 && { execPath: execPath!, execArgv: [...execArgv, ...process.execArgv] }),
      stdio: ['ignore', log, log, 'ipc'],
      serialization: 'advanced',
      env: { ...process.env, ...getBundleVariables() },
      ...INDEPENDENT_CHILD_OPTIONS,
    });
    closeSync(log);
    this.#child.on('error', (error) => this.#reject(error));
    if (this.#child.pid === undefined)
      throw new FlatlineError('host-unsuitable', `cannot start a process for the ${options.role}`);
    this.pid = this.#child.pid;
    // A frozen process cannot see that the harness has died. A negative ID names the whole group.
    options.reaper.watch(-this.pid);
    this.#watchdog = new RoleWatchdog(
      () => this.#owesAnswer(),
      (silence) => this.#checkLimits(silence),
    );

    this.#child.on('message', (message: MessageFromRole | null) => this.#onMessage(message));
    this.ended = new Promise((resolve) => {
      this.#child.on('close', (code, signal) => {
        this.#onExit(describeExit({ code, signal }));
        resolve();
      });
    });
  }

  /** Imports the user's module. `launchRole` calls this. */
  async load(): Promise<void> {
    const { file, role, settings, setup, offeredStops, tokensExpireFrom } = this.#options;
    const message = `the ${role} did not load within ${formatDuration(MAX_LOAD_TIME_MS)}`;
    const tooSlow = (): FlatlineError => new FlatlineError('host-unsuitable', message, { where: file });
    await this.#require(
      { kind: 'load', file, role, settings, setup, offeredStops, tokensExpireFrom },
      MAX_LOAD_TIME_MS,
      tooSlow,
    );
  }

  /**
   * Calls the role's function or starts its command. For the server, resolves when it listens, and rejects
   * with a `PortTakenError` if the port is in use. After a rejection, the process has exited.
   */
  async start(address: RoleAddress, limit: Ms = MAX_ROLE_START_TIME_MS): Promise<void> {
    const { role, carriesUdp = false, wallClockLibrary } = this.#options;
    if (role === 'server') this.#port = address.port;
    await this.#require({ kind: 'start', address, carriesUdp, wallClockLibrary }, limit, () => {
      const problem = role === 'server' ? explainWrongListener(this.pid, address) : undefined;
      return roleStartTimeoutError(this.#options, address, limit, problem);
    });
  }

  /** Freezes or resumes the role. */
  signal(name: PauseOrResumeSignal): void {
    this.#isFrozen = name === PAUSE_SIGNAL;
    this.#signalGroup(name);
    // A freeze can last until the trial ends, so nothing may wait for a confirmation.
    if (this.#isFrozen) for (const [id, { kind }] of this.#pending) if (isQuickOrder(kind)) this.#settle(id);
  }

  /** Crashes the role. Its exit is not a failure. */
  kill(): void {
    this.#isStopping = true;
    this.#signalGroup('SIGKILL');
  }

  /** Sends SIGTERM, kills the role if it still runs after `grace`, and resolves when it has exited. */
  async stop(grace: Ms = 0): Promise<void> {
    this.#isStopping = true;
    this.#signalGroup('SIGTERM');
    this.signal(RESUME_SIGNAL);
    const timer = setTimeout(() => this.kill(), grace);
    await this.ended;
    clearTimeout(timer);
  }

  /** Calls the role's own close(), kills the role if it still runs after `grace`, and resolves at its exit. */
  async callClose(grace: Ms): Promise<void> {
    if (!this.#counters.canClose) return this.stop(grace);
    this.#isClosing = true;
    this.#send({ kind: 'call-close' });
    const timer = setTimeout(() => this.kill(), grace);
    await this.ended;
    clearTimeout(timer);
  }

  /** Blocks the event loop. `began` and `ended` track the stall, and also resolve if the process exits. */
  stall(length: Ms): { began: Promise<void>; ended: Promise<void> } {
    const { began, done } = this.#send({ kind: 'stall', length });
    return { began, ended: done };
  }

  /** Returns why a step of the wall clock would not reach a command, or undefined if it would. */
  async checkWallClock(): Promise<string | undefined> {
    await this.#send({ kind: 'check-wall-clock' }).done;
    return this.#counters.wallClockProblem;
  }

  /** Steps the wall clock. Timers and monotonic clocks do not move. */
  async stepWallClock(by: Ms): Promise<void> {
    await this.#sendAndConfirm({ kind: 'step-wall-clock', by });
  }

  async call(callee: Callee): Promise<void> {
    await this.#sendAndConfirm({ kind: 'call', callee });
  }

  async endStreamsMidEvent(): Promise<void> {
    await this.#sendAndConfirm({ kind: 'end-streams-mid-event' });
  }

  async updatePage(conditions: PageConditions): Promise<void> {
    await this.#sendAndConfirm({ kind: 'update-page', conditions });
  }

  /** Sends messages on every connection that is up and can send. Returns a function that stops them. */
  async startTraffic({ bytes, perSecond, burst }: RoleTraffic): Promise<() => Promise<void>> {
    const traffic = { bytes, perSecond, burst };
    const startedBy = await this.#sendAndConfirm({ kind: 'start-traffic', traffic });
    return async () => {
      await this.#sendAndConfirm({ kind: 'stop-traffic', startedBy });
    };
  }

  /** If the process is frozen or has exited, returns the counters at the last order that it carried out. */
  async readCounters(): Promise<RoleCounters> {
    if (!this.#isFrozen) await this.#send({ kind: 'read-counters' }).done;
    return this.#counters;
  }

  /** Sends an order. Both promises also resolve if the process exits. */
  #send(order: RoleOrder): { id: number; began: Promise<void>; done: Promise<void> } {
    const id = this.#nextOrderId++;
    const callbacks = { kind: order.kind, began: (): void => undefined, done: (): void => undefined };
    const began = new Promise<void>((resolve) => {
      callbacks.began = resolve;
    });
    const done = new Promise<void>((resolve) => {
      callbacks.done = resolve;
    });
    this.#pending.set(id, callbacks);
    // Sending fails only if the process is exiting, which settles the order.
    if (this.#hasEnded) this.#settle(id);
    else this.#child.send({ id, order } satisfies MessageToRole, () => undefined);
    return { id, began, done };
  }

  /**
   * Returns the ID of the order. Does not wait for a frozen process, which gets the order when it resumes.
   */
  async #sendAndConfirm(order: RoleOrder): Promise<number> {
    const { id, done } = this.#send(order);
    if (!this.#isFrozen) await done;
    return id;
  }

  /** Sends an order without which the role is useless, and throws if it fails or takes too long. */
  async #require(order: RoleOrder, limit: Ms, tooSlow: () => FlatlineError): Promise<void> {
    const timer = setTimeout(() => this.#fail(tooSlow()), limit);
    try {
      await Promise.race([this.failure, this.#send(order).done]);
    } catch (error) {
      await this.ended;
      throw error;
    } finally {
      clearTimeout(timer);
    }
  }

  #checkLimits(silence: Ms): void {
    const { maxAnswerTime = MAX_ANSWER_TIME_MS } = this.#options;
    const exceeded = this.#limits.check(silence);
    if (exceeded)
      this.#fail(roleThrewError(this.#options, { message: describeExceededLimit(exceeded), stack: '' }));
    else if (silence > maxAnswerTime) this.#fail(roleStuckError(this.#options, maxAnswerTime));
  }

  /** Loading and starting have limits of their own. */
  #owesAnswer(): boolean {
    if (this.#isFrozen || this.#isStopping) return false;
    return [...this.#pending.values()].some(({ kind }) => kind === 'stall' || isQuickOrder(kind));
  }

  #settle(id: number): void {
    this.#pending.get(id)?.began();
    this.#pending.get(id)?.done();
    this.#pending.delete(id);
  }

  /** Ignores unknown messages, because the user's code can call `process.send()` too. */
  #onMessage(message: MessageFromRole | null): void {
    if (message?.kind === 'role-event') {
      this.#limits.endStart();
      this.#options.onEvent(message.event);
    } else if (message?.kind === 'observations') this.#options.onObservations?.(message.observations);
    else if (message?.kind === 'unmatched-down') this.#options.onUnmatchedDown?.();
    else if (message?.kind === 'secrets') addProgramSecrets(message.values);
    else if (message?.kind === 'notice') this.#options.onNotice?.(message.notice);
    else if (message?.kind === 'opening-step') this.#options.onOpeningStep?.(message.step);
    else if (message?.kind === 'server-traits') this.#options.onServerTraits?.(message.traits);
    else if (message?.kind === 'listening')
      this.#options.onListening?.(message.isListening && !this.#isStopping);
    else if (message?.kind === 'stall-began') {
      this.#watchdog.recordAnswer(message.length);
      this.#pending.get(message.id)?.began();
    } else if (message?.kind === 'order-done') {
      this.#watchdog.recordAnswer();
      this.#counters = message.counters;
      this.#settle(message.id);
    } else if (message?.kind === 'role-failed' && !this.#isStopping) {
      const { takenPort } = message;
      const isOwnPort = takenPort !== undefined && takenPort === this.#port;
      this.#fail(isOwnPort ? new PortTakenError(takenPort) : roleThrewError(this.#options, message));
    }
  }

  #fail(error: Error): void {
    this.#reject(error);
    this.kill();
  }

  #onExit(exitReason: string): void {
    // Programs that the role started can outlive it. Windows finds them only through a running process.
    if (hasSignals()) this.#signalGroup('SIGKILL');
    this.#hasEnded = true;
    this.#watchdog.stop();
    this.#options.reaper.forget(-this.pid);
    if (!this.#isStopping && !this.#isClosing) this.#reject(roleExitedError(this.#options, exitReason));
    for (const id of this.#pending.keys()) this.#settle(id);
  }

  #signalGroup(signal: NodeJS.Signals): void {
    if (this.#hasEnded) return;
    const { reaper, isCommand } = this.#options;
    const known = this.#outsiders;
    // Once the role has exited, its descendants can no longer be found.
    const found = listDescendantsOutsideGroup(this.pid).filter(
      ({ pid }) => !known.some((other) => other.pid === pid),
    );
    this.#outsiders = [...known, ...found];
    if (signal === PAUSE_SIGNAL) for (const { pid } of this.#outsiders) reaper.watch(pid);
    if (isCommand) signalProcessGroup(this.pid, signal);
    else signalNodeProcessGroup(this.pid, signal);
    signalProcesses(this.#outsiders, signal);
    if (signal !== PAUSE_SIGNAL) for (const { pid } of known) reaper.forget(pid);
  }
}

/** Whether a process that is running carries out the order at once. */
function isQuickOrder(kind: RoleOrder['kind']): boolean {
  return kind !== 'load' && kind !== 'start' && kind !== 'stall';
}
