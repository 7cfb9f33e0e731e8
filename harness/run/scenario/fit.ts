/** Fits a scenario to real systems: to the number of their members, and to the time that they need to notice a crash. */
import { nodeCrashedBy } from '../../base/effects.ts';
import type { FaultSpec, Ms, Scenario, ScenarioBody, ScenarioTimes } from '../../base/model.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { faults as builtIn } from '../../catalogue/faults/index.ts';
import type { Products } from '../../judge/candidates/products.ts';
import type { SharedThresholds } from '../../judge/scoring/checks/checks.ts';
import { longestDetectionLimit } from '../../judge/scoring/checks/thresholds.ts';
import { type Faults, scheduledFaults } from './fault-events.ts';
import { planPhases } from './plan.ts';

/** A product can be slower than its model. */
const SPARE = 1.2;
/** Detectors of models know normal heartbeats after so many. */
const WARMUP_INTERVALS = 10;
/** Parameters of faults that say for how long something lasts. Others, such as delays, are what a network does, whoever uses it. */
const LENGTHS = ['up', 'down', 'good', 'bad'];

export interface FittedScenario {
  readonly body: ScenarioBody & Pick<Scenario, 'timesWithoutLimits'>;
  /** The factor on all times. */
  readonly stretched: number;
}

/**
 * Crashes outlast the slowest model, and every limit on detection time. The model alone is not enough: it describes the system
 * before a regression.
 * @param imposed thresholds besides those of the scenario
 */
export function fitted(
  body: ScenarioBody,
  { members, title, slowest, patterns }: Products,
  own: Faults,
  imposed: readonly SharedThresholds[] = [],
): FittedScenario {
  const needed = highestNode(body);
  if (needed > members)
    throw new FlatlineError(
      'unsupported',
      `this scenario needs ${needed} nodes, but ${title} has ${members}`,
      {
        where: 'flag --system',
        fix: `choose another scenario, such as crash, or write one that uses only n1 to n${members}`,
      },
    );
  const { heartbeat } = patterns[0]!;
  const interval = Math.max(...patterns.map((pattern) => pattern.heartbeat!.interval));
  const shortest = body.stretch === false ? undefined : shortestFault(body, own);
  const factorFor = (wait: Ms): number => {
    // crashes start up to an interval later than written, and end with their phase
    const wanted = shortest === undefined ? 1 : (SPARE * wait + interval) / shortest.length;
    return wanted <= 1 ? 1 : roundedUp(wanted);
  };
  const thresholds = [body, ...imposed].map((one) => one.thresholds);
  const phases = body.phases.map(({ name }) => name);
  const limit = shortest?.isCrash ? longestDetectionLimit(thresholds, phases) : 0;
  const forModel = factorFor(slowest);
  const stretched = Math.max(forModel, factorFor(limit));
  return {
    stretched,
    body: {
      ...body,
      topology: { shape: 'members', nodes: members },
      heartbeat: { ...body.heartbeat, ...heartbeat, interval, pattern: [] },
      ...stretchedTimes(body, stretched, interval),
      ...(stretched > forModel && { timesWithoutLimits: stretchedTimes(body, forModel, interval) }),
    },
  };
}

function stretchedTimes(body: ScenarioBody, factor: number, interval: Ms): ScenarioTimes {
  const later = (time: Ms): Ms => factor * time;
  const faults = (specs: readonly FaultSpec[]): FaultSpec[] =>
    specs.map((spec) => stretchedFault(spec, later));
  return {
    warmup: Math.min(later(body.warmup), WARMUP_INTERVALS * interval),
    ...(body.rewarm !== undefined && { rewarm: later(body.rewarm) }),
    background: faults(body.background),
    phases: body.phases.map((phase) => ({
      ...phase,
      for: later(phase.for),
      faults: faults(phase.faults),
    })),
  };
}

/** The number of the last node that groups and faults name. Those that not even the scenario has are typing errors. */
function highestNode({ topology, groups, background, phases }: ScenarioBody): number {
  const written = JSON.stringify([Object.values(groups), background, phases.map(({ faults }) => faults)]);
  const count = topology.shape === 'star' ? topology.senders : topology.nodes;
  const named = Array.from(written.matchAll(/"n(\d+)"/g), ([, number]) => Number(number));
  return Math.max(0, ...named.filter((number) => number <= count));
}

/** To two digits, which people can multiply by. */
function roundedUp(factor: number): number {
  const unit = 10 ** (Math.floor(Math.log10(factor)) - 1);
  return Number((Math.ceil(factor / unit - 1e-9) * unit).toPrecision(2));
}

/** Without a crash, all other faults count. Of random lengths, the mean does. */
function shortestFault(body: ScenarioBody, own: Faults): { length: Ms; isCrash: boolean } | undefined {
  const { faults } = scheduledFaults(body, planPhases(body, []), { ...builtIn, ...own } as Faults);
  const lengths = faults.flatMap(({ spec: { for: length }, sample }) =>
    sample.map(({ effect, from, until }) => ({
      crashes: nodeCrashedBy(effect) !== undefined,
      length: typeof length === 'object' ? length.mean : until - from,
    })),
  );
  const crashes = lengths.filter((one) => one.crashes);
  const counted = (crashes.length > 0 ? crashes : lengths).map((one) => one.length);
  return counted.length === 0 ? undefined : { length: Math.min(...counted), isCrash: crashes.length > 0 };
}

function stretchedFault(spec: FaultSpec, later: (time: Ms) => Ms): FaultSpec {
  const time = (value: unknown): unknown =>
    typeof value === 'number'
      ? later(value)
      : typeof value === 'object' && value !== null && 'mean' in value
        ? { mean: later(value.mean as Ms) }
        : value;
  const names = new Set(['at', 'for', 'every', ...LENGTHS]);
  const fields = Object.entries(spec).map(([name, value]) => [name, names.has(name) ? time(value) : value]);
  return Object.fromEntries(fields) as FaultSpec;
}
