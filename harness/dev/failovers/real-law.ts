/** Pauses and crashes a real system for lengths that its model chooses, and checks that it reacts as predicted. */
import type { Ms } from '../../base/model/cluster.ts';
import type { Failover } from '../../base/result/failovers.ts';
import { CONTINUOUS_WRITES } from '../../catalogue/systems/model/busy-peer.ts';
import {
  listOtherConditions,
  type SettingValues,
  type System,
} from '../../catalogue/systems/model/define.ts';
import { type ModelFigures, predictFigures } from '../../catalogue/systems/model/figures.ts';
import { quantileOverRandomTiming } from '../../catalogue/systems/model/random-timing.ts';
import { createFaultTolerancePredictor } from '../../catalogue/systems/model/tolerance.ts';
import type { ScenarioInput } from '../../run/scenario/schema.ts';
import { findExemption, findSideOfRange } from './model-range.ts';

/**
 * The share of the *likely* pauses that the model suspects. If each meets a new random timing, a right model misses
 * all eight once in 4,400 runs. A system that keeps its timeout gets *repeated* pauses instead.
 */
const LIKELY_SHARE = 0.65;
/** The share of timeouts that a *repeated* pause outlasts. One of two observers then suspects it half of the time. */
const REPEATED_SHARE = 0.3;
/**
 * How often a repeated pause may be suspected although the one before was not. A kept timeout allows that only if it
 * ends within a tick of the pause. Timeouts that are drawn anew would do it six times on average.
 */
const MAX_RELAPSES = 3;
/** The time for a cluster to take a node back, besides its worst detection time. A judgement call. */
const RECOVERY_MS: Ms = 4000;

type ProbeKind = 'short' | 'likely' | 'repeated' | 'long' | 'crash';

function listProbeKinds(keepsTimeout: boolean): ProbeKind[] {
  const repeat = (kind: ProbeKind, count: number) => new Array<ProbeKind>(count).fill(kind);
  const uncertain = keepsTimeout ? repeat('repeated', 24) : repeat('likely', 8);
  return [...repeat('short', 4), ...uncertain, ...repeat('long', 3), 'crash'];
}

export interface Probe {
  readonly kind: ProbeKind;
  readonly at: Ms;
  readonly length: Ms;
  /** Set if a suspicion by this time counts like that of a likely pause. */
  readonly likelyBy?: Ms;
}

export interface ProbeOutcome extends Probe {
  /** The time until the first suspicion, if there was one. */
  readonly noticed: Ms | undefined;
}

/** Returns the model of a cluster as a run starts it. Its clients write all the time, which can restart timers. */
export function selectConditionOfRun(system: System): System {
  if (!system.run?.client) return system;
  return listOtherConditions(system).find(({ when }) => when === CONTINUOUS_WRITES)?.system ?? system;
}

/** What a real system needs besides the times of its model. */
interface ProbeTiming {
  /** How long a fault must outlast a suspicion before the system logs it. */
  readonly logDelay?: Ms;
  readonly recovery?: Ms;
}

export function planProbes(
  system: System,
  values: SettingValues,
  { logDelay = 0, recovery = RECOVERY_MS }: ProbeTiming = {},
): Probe[] {
  const { toleratedPause, worstDetection, atMost } = predictFigures(system, values);
  const short = 0.7 * (atMost?.pause ?? toleratedPause);
  const { survives } = createFaultTolerancePredictor(system, values);
  const findPause = (share: number): Ms =>
    quantileOverRandomTiming((random) => survives('pause', random), share);
  const likely = findPause(LIKELY_SHARE);
  const repeated = findPause(REPEATED_SHARE);
  const keepsTimeout = 'keptDelay' in system.model(values).with;
  const long = 1.25 * worstDetection + (system.run?.slower ?? 0);
  const lengths: Record<ProbeKind, Ms> = { short, likely, repeated, long, crash: long };
  let next: Ms = 1000;
  return listProbeKinds(keepsTimeout).map((kind, index) => {
    const length = lengths[kind] + logDelay;
    const probe = {
      kind,
      at: Math.round(next),
      length: Math.round(length),
      ...(keepsTimeout && { likelyBy: likely }),
    };
    // The last term moves each fault to another phase of the system's timers.
    next += length + recovery + worstDetection * (1 + ((index * 0.618) % 1));
    return probe;
  });
}

export function buildProbeScenario(probes: readonly Probe[]): ScenarioInput {
  const last = probes.at(-1)!;
  return {
    name: 'probes',
    stretch: false,
    trials: 1,
    warmup: '5s',
    duration: `${last.at + last.length + 1000}ms`,
    faults: probes.map(({ kind, at, length }) => ({
      ...(kind === 'crash' ? { fault: 'crash', sockets: 'silent' } : { fault: 'pause' }),
      node: 'leader',
      at: `${at}ms`,
      for: `${length}ms`,
    })),
  } as ScenarioInput;
}

/** Returns each way in which a real system contradicted its model. */
export function listContradictions(
  name: string,
  figures: ModelFigures,
  outcomes: readonly ProbeOutcome[],
): string[] {
  const isSuspected = ({ noticed }: ProbeOutcome): boolean => noticed !== undefined;
  const contradictions = outcomes.flatMap((outcome) => {
    const { kind, length, noticed } = outcome;
    const fault = kind === 'crash' ? 'a host failure' : `a pause of ${length} ms`;
    if (!isSuspected(outcome))
      return kind === 'long' || kind === 'crash' ? [`${fault} was not suspected`] : [];
    const side = findSideOfRange(noticed, figures);
    const faultKind: Failover['kind'] = kind === 'crash' ? 'silent' : 'paused';
    const isExpected = kind !== 'short' && (side === 'within' || findExemption(name, faultKind, side));
    return isExpected ? [] : [`${fault} was suspected after ${Math.round(noticed!)} ms`];
  });
  const isLikelyMet = outcomes.some(
    ({ kind, noticed, likelyBy = 0 }) => noticed !== undefined && (kind === 'likely' || noticed <= likelyBy),
  );
  if (!isLikelyMet) contradictions.push('no likely pause was suspected');
  const repeated = outcomes.filter(({ kind }) => kind === 'repeated').map(isSuspected);
  const relapses = repeated.filter((suspected, index) => suspected && repeated[index - 1] === false).length;
  if (relapses > MAX_RELAPSES)
    contradictions.push(`a pause that had been survived was suspected ${relapses} times`);
  return contradictions;
}
