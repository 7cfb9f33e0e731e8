/** Runs the trials of a calibration: a healthy link that falls silent, or one that is slow at times. */

import type { EventLog } from '../../../../base/event-log.ts';
import type { ConnectionSystemConfiguration } from '../../../../base/model/candidate.ts';
import type { Ms } from '../../../../base/model/cluster.ts';
import type { ConnectionSetup, MeasuredHeartbeat } from '../../../../base/model/connection.ts';
import type { TrialPlan } from '../../../../base/model/trial-plan.ts';
import { getMeasuredTimes } from '../../../../base/programs/connection-setup.ts';
import { requireConnectionSystem } from '../../../../base/subject.ts';
import { FlatlineError } from '../../../../base/util/errors.ts';
import { findLoadingScope } from '../../../../base/util/loading/loading-scope.ts';
import { CONNECTION_ROLES, getNodeRole } from '../../../../base/watching.ts';
import { withHeartbeatTimes } from '../../../../candidates/programs/connection-systems.ts';
import { omitProbeActivity } from '../../../../judge/scoring/programs/probes.ts';
import type { LoggedTrial } from '../../../../trace/trace.ts';
import type { OpeningStep } from '../../../programs/connection/opening.ts';
import { logEarlyWarnings } from '../../../programs/virtual/early-warnings.ts';
import { VirtualTrialPool } from '../../../programs/virtual/pool.ts';
import type { ScenarioInput } from '../../schema.ts';
import { listUnplannedLosses, readLinkActivity } from './link-activity.ts';
import { type ProgramErrors, readProgramErrors } from './program-errors.ts';
import { type HeartbeatReading, readHeartbeat } from './read-heartbeat.ts';

/** How long the link of a calibration trial is healthy, and how long it is then silent. */
export interface CalibrationTrialDurations {
  readonly healthy: Ms;
  readonly silent: Ms;
}

/** Plans the first trial of a scenario for the uncalibrated system, in virtual time. */
export type PlanCalibrationTrial = (scenario: ScenarioInput) => Promise<TrialPlan>;

export type CalibrationPhases = NonNullable<ScenarioInput['phases']>;

export interface TrialReading extends HeartbeatReading {
  readonly opening: readonly OpeningStep[];
  readonly errors: ProgramErrors;
}

interface CalibrationTrial extends LoggedTrial {
  readonly planned: TrialPlan;
  readonly opening: readonly OpeningStep[];
  readonly pattern: ConnectionSystemConfiguration;
}

export const COMMON_KEYS = { name: 'calibration', warmup: '1ms', stretch: false, trials: 1 } as const;
/** The lengths of the phases, in intervals plus timeouts. They are odd, so that each meets a periodic check elsewhere. */
const PHASE_LENGTHS = { healthy: 1.13, slow: 2.21 } as const;
const SLOW_PHASE_COUNT = 3;

export class CalibrationTrials {
  readonly #pool: VirtualTrialPool;
  readonly #plan: PlanCalibrationTrial;

  /** The caller must `close` it. */
  static async open(plan: PlanCalibrationTrial, stop: AbortSignal): Promise<CalibrationTrials> {
    return new CalibrationTrials(await VirtualTrialPool.open({ jobs: 1, stop }), plan);
  }

  private constructor(pool: VirtualTrialPool, plan: PlanCalibrationTrial) {
    this.#pool = pool;
    this.#plan = plan;
  }

  /** Throws if the programs fail to connect, or cannot run in virtual time. */
  async read(setup: ConnectionSetup, lengths: CalibrationTrialDurations): Promise<TrialReading> {
    const { planned, pattern, trial, log, opening } = await this.#simulate(setup, buildScenario(lengths));
    const link = readLinkActivity({
      log,
      silentFrom: planned.faultEvents[0]!.from,
      end: trial.end.end,
      plannedCloses: trial.product?.plannedCloses ?? [],
    });
    const ownEnds = CONNECTION_ROLES.filter((role) => role !== setup.builtInPeer);
    // An end that need not detect a silence may still have a timeout, which the faults must respect.
    const reading = readHeartbeat(link, {
      watchers: pattern.watchers.length > 0 ? pattern.watchers : ownEnds,
      ownEnds,
    });
    return { ...reading, opening, errors: readProgramErrors(trial) };
  }

  async recordPhases(setup: ConnectionSetup, phases: CalibrationPhases): Promise<EventLog> {
    return (await this.#simulate(setup, { ...COMMON_KEYS, phases })).log;
  }

  /** Records a healthy link with the program's timers and lines, which the other trials leave out. */
  async replayHealthy(
    setup: ConnectionSetup,
    measured: MeasuredHeartbeat,
    length: Ms,
  ): Promise<LoggedTrial | undefined> {
    const planned = await this.#plan({ ...COMMON_KEYS, duration: `${Math.ceil(length)}ms` });
    const pattern = { ...requireConnectionSystem(planned.pattern), setup: withoutServerTimeout(setup) };
    const logged = await this.#pool.replayWithEventLog({ ...planned, pattern }, false);
    if (!logged) return undefined;
    const plan = { ...logged.trial.plan, pattern: withHeartbeatTimes(pattern, getMeasuredTimes(measured)) };
    return { ...logged, trial: { ...logged.trial, plan } };
  }

  /** Returns whether the connection outlasts several periods in which each round trip takes `delay` longer. */
  async toleratesDelay(setup: ConnectionSetup, delay: Ms, promise: Ms): Promise<boolean> {
    const { log, trial } = await this.#simulate(setup, buildDelayScenario(delay, promise));
    return listUnplannedLosses(log.events, trial.product?.plannedCloses ?? []).length === 0;
  }

  async #simulate(setup: ConnectionSetup, scenario: ScenarioInput): Promise<CalibrationTrial> {
    const planned = await this.#plan(scenario);
    const pattern: ConnectionSystemConfiguration = {
      ...requireConnectionSystem(planned.pattern),
      setup: withoutServerTimeout(setup),
    };
    const { trial, log, opening } = await this.#pool.simulateWithMessages({ ...planned, pattern });
    const { early, simulationWarnings = [] } = trial.end;
    const scope = findLoadingScope();
    if (scope && scope.purpose !== 'live') logEarlyWarnings(simulationWarnings, scope.log);
    if (early?.kind === 'crash' && getNodeRole(early.node) === setup.builtInPeer)
      throw new FlatlineError('invalid-file', `\`answer\` or \`greeting\` failed: ${early.reason}`, {
        where: pattern.file,
        fix: '`answer` gets every message, as a string or a Buffer; return nothing for those that need no answer',
      });
    const events = omitProbeActivity(log.events, { ...trial, plan: { ...trial.plan, pattern } });
    return { planned, pattern, trial, log: { ...log, events }, opening };
  }

  close(): Promise<void> {
    return this.#pool.close();
  }
}

/** A drop by the built-in server would look like a decision of the client. */
function withoutServerTimeout(setup: ConnectionSetup): ConnectionSetup {
  if (!setup.protocol) return setup;
  const { serverTimeout: _, ...protocol } = setup.protocol;
  return { ...setup, protocol };
}

function buildScenario({ healthy, silent }: CalibrationTrialDurations): ScenarioInput {
  return {
    ...COMMON_KEYS,
    phases: [
      { name: 'healthy', for: `${healthy}ms` },
      { name: 'silent', for: `${silent}ms`, faults: [{ fault: 'partition', kind: 'drop' }] },
    ],
  };
}

function buildDelayScenario(delay: Ms, promise: Ms): ScenarioInput {
  const write = (length: Ms): string => `${Math.ceil(length)}ms`;
  const phases = Array.from({ length: SLOW_PHASE_COUNT }, (_, i) => [
    { name: `healthy-${i}`, for: write(PHASE_LENGTHS.healthy * promise) },
    {
      name: `slow-${i}`,
      for: write(PHASE_LENGTHS.slow * promise),
      faults: [{ fault: 'latency' as const, delay: write(delay / 2) }],
    },
  ]);
  return { ...COMMON_KEYS, phases: phases.flat() };
}
