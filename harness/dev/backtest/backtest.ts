/**
 * Is the advice of `flatline tune --system` any good? It is given on the first half of a recording, and judged on the second half, which it
 * has not seen.
 */

import { formatDurationExact } from '../../base/util/format-time.ts';
import { systems } from '../../catalogue/systems/index.ts';
import { defaultsOf, type System, type Values } from '../../catalogue/systems/model/define.ts';
import { isSensible, tunable, withValue } from '../../catalogue/systems/model/suggested-values.ts';
import { decide, type Option, RECORDING } from '../../judge/tuning/decision.ts';
import { judgeAll, judgeValues, limitsOf, meets } from '../../judge/tuning/judge.ts';
import { loopsFor } from '../../judge/tuning/loops.ts';
import type { Decision, SettingResult, SystemOption } from '../../judge/tuning/result.ts';
import { replayValues, SystemRecording } from '../../judge/tuning/system-replay.ts';
import { parseTargets, type Target } from '../../judge/tuning/targets.ts';
import { trySettings } from '../../judge/tuning/task.ts';
import type { RecordedNetwork } from './networks.ts';

export const SYSTEMS = ['akka', 'cassandra', 'redis-sentinel', 'consul', 'kubernetes'] as const;

/** What people want, relative to what their settings did so far. */
export const WANTS: Readonly<Record<string, (today: SettingResult) => string[]>> = {
  'faster detection': ({ detection }) => [
    `detection_time p(99) < ${formatDurationExact(Math.round(0.7 * detection.p99!))}`,
    'false_positive_rate < 1/h',
  ],
  // nothing limits what it costs
  'speed alone': ({ detection }) => [
    `detection_time p(99) < ${formatDurationExact(Math.round(0.7 * detection.p99!))}`,
  ],
  'fewer false positives': ({ detection, rate }) => [
    `detection_time p(99) < ${formatDurationExact(Math.round(4 * detection.p99!))}`,
    `false_positive_rate < ${Math.max(rate.value! / 3, 1 / 48).toFixed(4)}/h`,
  ],
  'no targets': () => [],
};

/** The outcome of one piece of advice. */
export interface AdviceOutcome {
  /** Kind of the network. */
  readonly network: string;
  readonly system: string;
  readonly want: string;
  readonly decision: Decision;
  /** Whether the advised setting, new or kept, meets the targets on the second half; absent without targets or advice. */
  readonly met?: boolean;
  /** Whether a change made something worse that the targets did not trade away. */
  readonly worse: boolean;
  /** Whether a change had at least one false positive more, even if no target forbids it. */
  readonly more: boolean;
  /** With a limit on speed alone, if a change was advised: whether no other one within it had clearly fewer false positives so far. */
  readonly best?: boolean;
  /** Whether a clearly better setting existed. */
  readonly couldImprove: boolean;
  /** Whether a change was advised and improved things. */
  readonly improved: boolean;
}

export async function backtest({ kind, halves }: RecordedNetwork): Promise<AdviceOutcome[]> {
  const outcomes: AdviceOutcome[] = [];
  const [first, second] = halves.map((trace) => new SystemRecording(trace, '')) as [
    SystemRecording,
    SystemRecording,
  ];
  for (const name of SYSTEMS) {
    const system = systems[name]!;
    const today = defaultsOf(system);
    const [seen, unseen] = [first, second].map((recording) => replaying(system, recording)) as [
      Replay,
      Replay,
    ];
    const [now] = await seen([today], 1);
    const { window } = first.input(system.model(today).interval);
    for (const [want, targetsFor] of Object.entries(WANTS)) {
      const targets = parseTargets(targetsFor(now!));
      const options = await judgeAll(system, today, [first], targets, seen);
      const [inUse, ...changes] = options;
      const { decision, chosen } = decide({
        today: [inUse],
        changes,
        ...limitsOf(targets),
        enough: RECORDING,
        length: window.until - window.from,
      });
      const after = await unseen(
        options.map(({ setting }) => setting.values),
        1,
      );
      const later = judgeValues(
        options.map(({ setting }) => setting.values),
        after,
        after,
        targets,
      );
      const taken = chosen ? later[options.indexOf(chosen)]! : later[0];
      outcomes.push({
        network: kind,
        system: name,
        want,
        decision,
        ...(targets.length > 0 &&
          (decision === 'keep' || decision === 'change') && { met: meets(targets, taken.setting.figures) }),
        worse: decision === 'change' && isWorse(taken, later[0], targets),
        more: decision === 'change' && taken.falsePositives >= later[0].falsePositives + 1,
        ...(decision === 'change' &&
          !limitsOf(targets).limitsMistakes && {
            best: chosen!.falsePositives <= aboutAs(await fewestInReach(system, today, targets, seen)),
          }),
        couldImprove: options.some(
          (option, i) => i > 0 && isClearlyBetter(option, later[i]!, options, later, targets),
        ),
        improved: decision === 'change' && improves(taken, later[0], targets),
      });
    }
  }
  return outcomes;
}

type Replay = Parameters<typeof judgeAll>[4];

/** Chance alone makes smaller differences. */
function aboutAs(falsePositives: number): number {
  return falsePositives + Math.sqrt(falsePositives) + 1;
}

const HALVINGS = 8;

/** The fewest false positives of all values that keep the targets, by another search than that of the advice: for each second value, by bisection. */
async function fewestInReach(
  system: System,
  today: Values,
  targets: readonly Target[],
  replay: Replay,
): Promise<number> {
  const [main, second] = tunable(system) as [string, ...string[]];
  const bases = [
    today,
    ...(second === undefined
      ? []
      : system.settings[second]!.values.map((value) => withValue(system, today, second, value))),
  ];
  const usual = system.settings[main]!.values;
  let fewest = Number.POSITIVE_INFINITY;
  for (const base of bases) {
    let fast = usual[0]! / 8;
    let slow = 4 * usual.at(-1)!;
    for (let i = 0; i < HALVINGS; i++) {
      const middle = Math.sqrt(fast * slow);
      const values = withValue(system, base, main, middle);
      const [figures] = isSensible(system, values) ? await replay([values], 1) : [];
      if (figures && meets(targets, figures)) {
        fewest = Math.min(fewest, figures.falsePositives);
        fast = middle;
      } else slow = middle;
    }
  }
  return fewest;
}

/** Replays each set of values once. */
export function replaying(system: System, recording: SystemRecording): Replay {
  const known = new Map<string, SettingResult>();
  return async (all, silences) => {
    const nameOf = (values: Values): string => JSON.stringify([values, silences]);
    const missing = all.filter((values) => !known.has(nameOf(values)));
    const found = await replayValues(system, missing, recording, silences, async (tasks, input) => {
      const results = new Map<(typeof tasks)[number], SettingResult[]>();
      for (const task of tasks)
        results.set(task, await trySettings(task, input, await loopsFor(task.detector)));
      return results;
    });
    missing.forEach((values, i) => void known.set(nameOf(values), found[i]!));
    return all.map((values) => known.get(nameOf(values))!);
  };
}

/** Chance of a false alarm when two equal settings are compared. */
const CHANCE = 0.01;

/** Whether one has more false positives than the other, beyond chance. False positives of one outage count as one. */
function hasMore(one: SettingResult, other: SettingResult): boolean {
  const clustering = Math.max(1, one.clustering ?? 1, other.clustering ?? 1);
  const [a, b] = [one, other].map(({ falsePositives }) => Math.round(falsePositives / clustering)) as [
    number,
    number,
  ];
  return a > b && binomialTail(a, a + b) < CHANCE;
}

/** The chance that a fair coin shows at least so many heads. */
function binomialTail(least: number, throws: number): number {
  let chance = 0.5 ** throws;
  let all = 0;
  for (let heads = 0; heads <= throws; heads++) {
    if (heads >= least) all += chance;
    chance *= (throws - heads) / (heads + 1);
  }
  return all;
}

function isSlower(one: SettingResult, other: SettingResult): boolean {
  return (one.detection.p99 ?? Infinity) > 1.05 * (other.detection.p99 ?? Infinity);
}

/** Targets trade one thing for another, but only up to their limits. */
function isWorse(
  taken: Option<SystemOption>,
  today: Option<SystemOption>,
  targets: readonly Target[],
): boolean {
  const more = hasMore(taken.setting.figures, today.setting.figures);
  const slower = isSlower(taken.setting.figures, today.setting.figures);
  if (targets.length === 0) return more || slower;
  const breaks = (i: number): boolean =>
    taken.setting.verdicts[i]?.verdict === 'fail' && today.setting.verdicts[i]!.verdict !== 'fail';
  return (slower && breaks(0)) || (more && breaks(1));
}

function improves(
  taken: Option<SystemOption>,
  today: Option<SystemOption>,
  targets: readonly Target[],
): boolean {
  if (targets.length > 0)
    return meets(targets, taken.setting.figures) && !meets(targets, today.setting.figures);
  return (
    isSlower(today.setting.figures, taken.setting.figures) &&
    !hasMore(taken.setting.figures, today.setting.figures)
  );
}

/** Much faster without a single false positive more, in both halves, even for the next faster setting. */
function isClearlyBetter(
  option: Option<SystemOption>,
  later: Option<SystemOption>,
  options: readonly Option<SystemOption>[],
  all: readonly Option<SystemOption>[],
  targets: readonly Target[],
): boolean {
  const today = options[0]!;
  const laterToday = all[0]!;
  if (option.changed > 1) return false;
  if (targets.length > 0)
    return (
      today.verdict === 'fail' &&
      laterToday.verdict === 'fail' &&
      option.verdict === 'pass' &&
      later.verdict === 'pass'
    );
  const asFew = (i: number): boolean =>
    options[i]!.setting.figures.falsePositives <= today.setting.figures.falsePositives &&
    all[i]!.setting.figures.falsePositives <= laterToday.setting.figures.falsePositives;
  const index = options.indexOf(option);
  const faster = options.findLast(
    (other) =>
      other.changed === 1 &&
      other.setting.figures.detection.p50! < 0.8 * option.setting.figures.detection.p50!,
  );
  const half = option.setting.figures.detection.p50! < 0.6 * today.setting.figures.detection.p50!;
  return half && asFew(index) && faster !== undefined && asFew(options.indexOf(faster));
}
