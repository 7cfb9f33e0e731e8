/** Runs a scenario at another heartbeat interval, so that all intervals of a sweep meet the same faults. */
import type { FaultSpec, Ms, ScenarioBody, ScenarioId } from '../../base/model.ts';
import { formatDuration } from '../../base/util/format-time.ts';
import { someOf } from '../../base/util/text.ts';
import { wholeMicroseconds } from '../../base/util/units.ts';
import { faults as builtIn } from '../../catalogue/faults/index.ts';
import { type Faults, type ScheduledFault, scheduledFaults } from './fault-events.ts';
import { isPlainCrash, lengthenCrashes } from './lengthen-crashes.ts';
import { type Pacing, planPhases } from './plan.ts';

/** A crash lasts so many of the longest interval. The longest default timeout is 10, and a crash starts up to one late. */
const CRASH_INTERVALS = 12;

/** The default of `rewarm`. */
const REWARM_INTERVALS = 20;

export interface RetimedScenario {
  readonly body: ScenarioBody;
  readonly pacing: Pacing;
  /** The length that shorter crashes were given; absent if all are as written. */
  readonly minCrashLength?: Ms;
}

/**
 * Only the heartbeats and the warm-up depend on `interval`. Every other time follows from the longest interval.
 * @param intervals all that the run compares, including `interval`
 * @param own faults of the user, by the name that the scenario uses
 * @param replaysNetwork background faults from a recording will be added to the result
 */
export function atInterval(
  written: ScenarioBody,
  interval: Ms,
  intervals: readonly Ms[],
  own: Faults = {},
  replaysNetwork = false,
): RetimedScenario {
  const longest = Math.max(...intervals);
  const definitions = { ...builtIn, ...own } as Faults;
  const { faults } = scheduledFaults(written, planPhases(written, []), definitions);

  const isSlower = longest > written.heartbeat.interval;
  const lengthened =
    isSlower && written.stretch !== false
      ? lengthenCrashes(written, faults, CRASH_INTERVALS * longest, longest)
      : undefined;
  const body = lengthened ?? written;

  const inBackground = faults.filter(({ path }) => path[0] === 'background');
  const isBackgroundSteady = !replaysNetwork && inBackground.every(isSteady);
  const scaledWarmup = (at: Ms): Ms =>
    at === written.heartbeat.interval
      ? written.warmup
      : wholeMicroseconds((written.warmup * at) / written.heartbeat.interval);
  // background faults count from the start of the trial: if they vary in time, only equal warm-ups meet them alike
  const warmupAt = (at: Ms): Ms =>
    isBackgroundSteady ? scaledWarmup(at) : Math.max(written.warmup, scaledWarmup(longest));
  const warmup = warmupAt(interval);
  const rewarm = rewarmAt(written, interval, longest);

  const background = body.background.map((spec, i) => {
    const parts = inBackground.filter(({ path }) => path[1] === i);
    return afterLongerWarmup(spec, parts, warmup - written.warmup);
  });
  return {
    body: {
      ...body,
      heartbeat: { ...body.heartbeat, interval },
      warmup,
      ...(rewarm !== undefined && { rewarm }),
      background,
    },
    pacing: { interval: longest, warmup: warmupAt(longest) },
    ...(lengthened && { minCrashLength: CRASH_INTERVALS * longest }),
  };
}

/** The one line that tells of lengthened crashes; undefined if all are as written. */
export function describeLengthenedCrashes(scenarios: readonly ScenarioId[]): string | undefined {
  const lengthened = scenarios.filter(({ retimed }) => retimed?.minCrashLength !== undefined);
  if (lengthened.length === 0) return undefined;
  const names = new Set(lengthened.map(({ name }) => name));
  const lengths = new Set(lengthened.map(({ retimed }) => formatDuration(retimed!.minCrashLength!)));
  const length = `${[...lengths].join(' or ')} (${CRASH_INTERVALS} × the longest interval)`;
  return `crashes are lengthened to ${length} in ${someOf([...names])}; set \`stretch: false\` to keep their original length`;
}

/** The same time at every interval, so that all of them score the same part of a trial. undefined if that is the default. */
function rewarmAt({ rewarm, stretch, heartbeat }: ScenarioBody, interval: Ms, longest: Ms): Ms | undefined {
  if (rewarm === undefined) return interval === longest ? undefined : REWARM_INTERVALS * longest;
  if (stretch === false || longest <= heartbeat.interval) return rewarm;
  return wholeMicroseconds((rewarm * longest) / heartbeat.interval);
}

/** Whether a background fault does the same from the start of a trial to its end, such as a constant latency. */
function isSteady({ spec, around, phase, sample, isSampleRandom }: ScheduledFault): boolean {
  const spansTrial = [...around.map((whole) => whole.spec), spec].every(
    ({ at, for: length }) => at === 0 && length === undefined,
  );
  const trialLength = phase.until - phase.from;
  return (
    spansTrial && !isSampleRandom && sample.every(({ from, until }) => from === 0 && until >= trialLength)
  );
}

/**
 * Keeps a background fault at its time from the end of the warm-up.
 * @param parts the fault itself, or the parts of a composed one
 */
function afterLongerWarmup(spec: FaultSpec, parts: readonly ScheduledFault[], addedWarmup: Ms): FaultSpec {
  if (addedWarmup === 0 || (spec.at === 0 && spec.for === undefined)) return spec;
  // a node that is down from the start joins late, and must not be seen before
  const joinsLate = spec.at === 0 && spec.every === undefined && parts.some(isPlainCrash);
  if (joinsLate && typeof spec.for === 'number') return { ...spec, for: spec.for + addedWarmup };
  return { ...spec, at: spec.at + addedWarmup };
}
