/**
 * `flatline tune` with targets: keeps the settings in use, or finds better ones. Those of detectors are chosen on the first half of a trace and
 * tested on the second half, or on another trace: the best of thousands of settings always looks better than it is.
 */
import { machine, version } from '../../base/util/host.ts';
import { around, changesOf } from './changes.ts';
import { describeTrace } from './curves.ts';
import { decide, type Option, RECORDING } from './decision.ts';
import { curvesOf, gridsFor, type ReplayRequest, settingsFor } from './grid.ts';
import { type Heartbeats, heartbeatsFor, type NamedTrace } from './in-use.ts';
import { closestTo, judge, judgeSystem, limitsOf, meets, spareFactor } from './judge.ts';
import { measuredThere, otherRecording } from './other-recording.ts';
import { tryAll } from './pool.ts';
import {
  halves,
  observedTimeIn,
  type ReplayInput,
  type ReplayTask,
  withLongerSilences,
} from './replay-input.ts';
import {
  type DetectorCurve,
  type SettingResult,
  TUNE_SCHEMA,
  type TunedRow,
  type TuneResult,
} from './result.ts';
import { rowOf, SystemRows } from './rows.ts';
import { best, byMerit, rankOf, sharesOf, type Target } from './targets.ts';

export interface RecommendRequest extends ReplayRequest, NamedTrace {
  readonly targets: readonly Target[];
  /** Measures the settings that the trace chooses (default: its second half does). */
  readonly test?: NamedTrace | undefined;
}

type Replay = (step: string, tasks: readonly ReplayTask[], input: ReplayInput) => ReturnType<typeof tryAll>;

export async function recommend(request: RecommendRequest): Promise<TuneResult> {
  const { file, targets, test } = request;
  const replay: Replay = (step, tasks, input) => tryAll(step, tasks, input, request);
  const measuring = { ...request, shares: sharesOf(targets) };
  const own = heartbeatsFor(measuring, request);
  const other = test && otherRecording(measuring, own.input, test);
  const [first, second] = other ? [own.input, other.input] : halves(own.input, file);
  const systems: { readonly table: SystemRows; readonly closest: Option<TunedRow> }[] = [];
  for (const [i, one] of request.systems.entries()) {
    const options = await judgeSystem(one, own.recordings[i]!, request, other?.recordings[i]);
    const table = new SystemRows(one, options);
    systems.push({ table, closest: table.rows[options.indexOf(closestTo(targets, options))]! });
  }
  const detectors = await detectorChoices(request, own, other, first, replay);
  const { window } = (other ?? own).input;
  const length = window.until - window.from;
  const { decision, chosen, needed } = decide({
    today: [...systems.map(({ table }) => table.rows[0]!), ...detectors.today],
    changes: [...systems.flatMap(({ table }) => table.rows.slice(1)), ...detectors.changes],
    // no system can take the detector of another one
    others: systems.length > 0 && request.from.length === 0 ? [] : detectors.others,
    ...limitsOf(targets),
    length,
    enough: RECORDING,
  });
  const ofSystems = systems.flatMap(({ table, closest }) => {
    const named = decision === 'no setting' ? closest : chosen;
    return table.rows.filter((one) => one.setting.today || one === named);
  });
  const rows = [...ofSystems, ...detectors.today, ...detectors.changes, ...detectors.others].map(
    ({ setting }) => setting,
  );
  const nearby = async (row: TunedRow): Promise<TuneResult['sensitivity']> =>
    systems.find(({ table }) => table.rows.some(({ setting }) => setting === row))?.table.around(row) ??
    sensitivityOf(detectors.taskOf(row), second, replay);
  return {
    schema: TUNE_SCHEMA,
    flatline: version(),
    machine: machine(),
    targets: targets.map(({ text }) => text),
    chosenOn: {
      ...describeTrace(request, first, own.every),
      curves: [...systems.map(({ table }) => curveOf(table.rows)), ...detectors.curves],
      today: rows.filter((row) => row.today || row === chosen?.setting).map(({ before }) => before),
    },
    reportedOn: {
      from: second.window.from,
      until: second.window.until,
      observedTime: observedTimeIn(second),
      ...(other && { recording: describeTrace(test, second, other.every) }),
    },
    length,
    rows,
    decision,
    ...(chosen && { recommended: rows.indexOf(chosen.setting) }),
    ...(needed !== undefined && { needed }),
    sensitivity: chosen && decision === 'change' ? await nearby(chosen.setting) : [],
  };
}

/** All values of a system, on the heartbeats that choose. */
function curveOf(rows: readonly Option<TunedRow>[]): DetectorCurve {
  const { title, point } = rows[0]!.setting;
  return { detector: point.detector, title, setting: '', points: rows.map(({ setting }) => setting.before) };
}

async function detectorChoices(
  request: RecommendRequest,
  own: Heartbeats,
  other: Heartbeats | undefined,
  first: ReplayInput,
  replay: Replay,
) {
  const { targets, from, systems } = request;
  const { interval } = own.input;
  // a system has no other settings of its detector than its own
  const taken = new Set(
    systems.flatMap(({ system, today }) => {
      const { use, holder = { use } } = system.model(today);
      return [use, holder.use];
    }),
  );
  const grids = (await gridsFor(request.detectors, request, interval)).filter(
    (grid) => !taken.has(grid.tasks[0]!.detector),
  );
  const tasks = grids.flatMap((one) => one.tasks);
  const today = (await settingsFor(from, request, interval)).map(
    (task): Finalist => ({ task: { ...task, ...REPLAYED_ALONE } }),
  );
  const variants = await Promise.all(today.map(({ task }) => changesOf(task, interval)));
  const tried = await replay(
    other ? 'all configurations' : 'first half',
    [...tasks, ...variants.map(({ task }) => task)],
    first,
  );
  // a change of one value is easier to understand and to undo
  const changes = variants.flatMap(({ task, texts }) =>
    finalists(targets, [task], tried)
      .filter(({ point }) => meets(targets, point))
      .map((one): Finalist => ({ ...one, change: texts.get(one.point.spec)! })),
  );
  const others = finalists(targets, tasks, tried).sort((a, b) =>
    byMerit(rankOf(targets, a.point), rankOf(targets, b.point)),
  );
  const all = [...today, ...changes, ...others].map(({ task }) => task);
  const measured = async (step: string, change = (input: ReplayInput) => input) => {
    const here = await replay(step, all, change(own.input));
    const there = other && (await replay(step, all, change(other.input)));
    return (task: ReplayTask): SettingResult => {
      const [figures] = here.get(task)!;
      return there ? measuredThere(figures!, there.get(task)![0]!) : figures!;
    };
  };
  const figuresOf = await measured('best configurations');
  const spareOf = await measured('longer gaps', (input) => withLongerSilences(input, spareFactor(targets)));
  const curves = curvesOf(grids, tried);
  /** @param changed 0 for the settings of today */
  const tasksOf = new Map<TunedRow, ReplayTask>();
  const choiceOf = ({ task, change }: Finalist, changed: number): Option<TunedRow> => {
    const wasChosen = changed > 0;
    const found = figuresOf(task);
    const judged = judge(targets, found, spareOf(task), wasChosen);
    const { detector, file } = task;
    const setting = {
      today: !wasChosen,
      title: curves.find((curve) => curve.detector === detector)?.title ?? detector,
      ...(file && { file }),
      ...(change && { change }),
      ...rowOf(found, judged, wasChosen),
    };
    tasksOf.set(setting, task);
    return { ...judged, changed, distance: 0, setting };
  };
  // a curve does not show persistent suspicions, and those of the second half were not seen when choosing
  const isOffered = ({ task }: Finalist): boolean => {
    const { persistent, halves: parts = [] } = figuresOf(task);
    return !persistent && !parts.some((part) => part.persistent);
  };
  return {
    today: today.map((one) => choiceOf(one, 0)),
    /** The best change of one value of each. */
    changes: changes.filter(isOffered).map((one) => choiceOf(one, 1)),
    /** The best setting of every detector, the best one first. */
    others: others.filter(isOffered).map((one) => choiceOf(one, 2)),
    /** All settings, on the heartbeats that choose. */
    curves,
    taskOf: (row: TunedRow): ReplayTask => tasksOf.get(row)!,
  };
}

async function sensitivityOf(
  task: ReplayTask,
  input: ReplayInput,
  replay: Replay,
): Promise<TuneResult['sensitivity']> {
  const variants = await around(task, input.interval);
  const tasks = variants.map((one) => one.task);
  const varied = await replay('sensitivity', tasks, input);
  return variants.map(({ change, task: own }) => ({ change, point: varied.get(own)![0]! }));
}

/** A setting to judge, and the task that replays it with intervals and halves. */
interface Finalist {
  readonly task: ReplayTask;
  /** `pause 3s → 2s` */
  readonly change?: string;
}

/** The best setting of each detector. */
function finalists(
  targets: readonly Target[],
  tasks: readonly ReplayTask[],
  tried: ReadonlyMap<ReplayTask, readonly SettingResult[]>,
): (Finalist & { readonly point: SettingResult })[] {
  const kinds = Map.groupBy(tasks, ({ file, detector }) => file ?? detector);
  return [...kinds.values()].flatMap((own) => {
    const point = best(
      targets,
      own.flatMap((task) => tried.get(task)!),
    );
    if (!point) return [];
    const { detector, spec, params } = point;
    const settings = [{ detector, spec, params }];
    const task = { ...own[0]!, ...REPLAYED_ALONE, settings };
    return [{ point, task }];
  });
}

const REPLAYED_ALONE = { together: false, intervals: true, halves: true } as const;
