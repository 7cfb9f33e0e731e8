/**
 * `flatline tune --system`: should a real system keep its heartbeat settings? They stay unless others are shown to be better, on heartbeats
 * that did not choose them, and with room to spare.
 */
import type { Ms } from '../../base/model.ts';
import { machine, version } from '../../base/util/host.ts';
import type { System } from '../../catalogue/systems/model/define.ts';
import { tunable } from '../../catalogue/systems/model/suggested-values.ts';
import type { SystemInUse } from '../../catalogue/systems/settings/current.ts';
import { heartbeatsIn } from '../../trace/trace.ts';
import { decide, type Option, RECORDING } from './decision.ts';
import { refusedPatience } from './fitting.ts';
import { type NamedTrace, recordingFor } from './in-use.ts';
import { closestTo, judgeSystem, limitsOf } from './judge.ts';
import type { PoolOptions } from './pool.ts';
import { observedTimeIn } from './replay-input.ts';
import { ADVICE_SCHEMA, type AdviceResult, type Silence, type SystemOption } from './result.ts';
import { silencesIn } from './silences.ts';
import { sharesOf, type Target } from './targets.ts';

export interface AdviceRequest extends SystemInUse, NamedTrace, PoolOptions {
  /** Without any, a change must be faster with as few false positives, or have fewer at the same speed. */
  readonly targets: readonly Target[];
  readonly warmup?: number | undefined;
}

export async function advise(request: AdviceRequest): Promise<AdviceResult> {
  const { trace, file, name, system, targets, today, warmup } = request;
  const recording = recordingFor(request, request, { warmup, shares: sharesOf(targets) });
  const options = await judgeSystem(request, recording, request);
  const [inUse, ...others] = options;
  const { interval } = system.model(today);
  const input = recording.input(interval);
  const length = input.window.until - input.window.from;
  const { decision, chosen, calmer, needed } = decide({
    today: [inUse],
    changes: others,
    ...limitsOf(targets),
    length,
    enough: RECORDING,
  });
  const silences = silencesIn(input);
  const closest = decision === 'no setting' ? closestTo(targets, options) : undefined;
  const refused = closest && refusedPatience(system, today, recording);
  return {
    schema: ADVICE_SCHEMA,
    flatline: version(),
    machine: machine(),
    system: name,
    title: system.title,
    file,
    about: trace.about,
    ...(trace.parts && { parts: trace.parts }),
    ...(trace.damaged && { damaged: trace.damaged }),
    ...heartbeatsIn(trace),
    interval: input.interval,
    every: recording.every(interval)!,
    length,
    observedTime: observedTimeIn(input),
    targets: targets.map(({ text }) => text),
    today,
    decision,
    changes: chosen?.setting.changes ?? {},
    ...(closest && { closest: closest.setting.changes }),
    ...(refused && { refused }),
    ...(calmer && { calmer: calmer.setting.changes }),
    ...(needed !== undefined && { needed }),
    options: worthShowing(options, system, [chosen, calmer, closest]).map(({ setting }) => setting),
    ...aboutSilences(silences, options),
  };
}

/** The silences that no setting avoids, and the longest one that the settings of today tolerate. */
function aboutSilences(
  silences: readonly Silence[],
  options: readonly Option<SystemOption>[],
): Pick<AdviceResult, 'silences' | 'unavoidable' | 'tolerated'> {
  const timeoutOf = ({ setting: { figures } }: Option<SystemOption>): Ms => figures.detection.p50 ?? 0;
  const slowest = options.reduce((one, other) => (timeoutOf(other) > timeoutOf(one) ? other : one));
  const count = Math.round(slowest.setting.figures.falsePositives);
  const shortest = silences[count - 1];
  const tolerated = silences.find(({ length }) => length < timeoutOf(options[0]!));
  return {
    silences: silences.slice(0, MOST_SILENCES),
    ...(shortest && { unavoidable: { count, over: shortest.length } }),
    ...(tolerated && { tolerated: tolerated.length }),
  };
}

const MOST_SILENCES = 20;

/** One option for each usual value of the main setting, from fast to slow, and always those of today and those that the advice names. */
function worthShowing(
  options: readonly Option<SystemOption>[],
  system: System,
  named: readonly (Option<SystemOption> | undefined)[],
): Option<SystemOption>[] {
  const [today] = options;
  const main = tunable(system)[0]!;
  const usual = system.settings[main]!.values;
  const all = Map.groupBy(options, ({ setting }) => setting.values[main]!);
  const shown = Array.from(all.values(), (same) => {
    const kept = same.filter((one) => one === today || named.includes(one));
    const byMerit = (a: Option<SystemOption>, b: Option<SystemOption>): number =>
      a.falsePositives - b.falsePositives || a.distance - b.distance;
    return kept.length > 0
      ? kept
      : usual.includes(same[0]!.setting.values[main]!)
        ? [same.toSorted(byMerit)[0]!]
        : [];
  });
  return shown
    .flat()
    .sort(
      (a, b) =>
        a.setting.values[main]! - b.setting.values[main]! ||
        b.changed - a.changed ||
        b.typical - a.typical ||
        b.distance - a.distance,
    );
}
