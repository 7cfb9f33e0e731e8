/**
 * Implements `flatline tune` with targets, which keeps the current configuration or finds a better one.
 * Detector configurations are selected on the first half of a trace and tested on the second half or on
 * another trace, because the best of thousands of configurations always looks better than it is.
 */
import { flatlineVersion, getMachineInfo } from '../../base/util/host.ts';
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
  /**
   * The trace on which the selected configurations are tested (default: the second half of the main trace).
   */
  readonly test?: NamedTrace | undefined;
}

type Replay = (step: string, tasks: readonly ReplayTask[], input: ReplayInput) => ReturnType<typeof tryAll>;

export async function recommend(request: RecommendRequest): Promise<TuneResult> {
  const { file, targets, test } = request;
  const replay: Replay = (step, tasks, input) => tryAll(step, tasks, input, request);
  const measuring = { ...request, shares: sharesOf(targets) };
  const main = heartbeatsFor(measuring, request);
  const other = test && otherRecording(measuring, main.input, test);
  const [first, second] = other ? [main.input, other.input] : halves(main.input, file);
  const systems: { readonly table: SystemRows; readonly closest: Option<TunedRow> }[] = [];
  for (const [i, inUse] of request.systems.entries()) {
    const options = await judgeSystem(inUse, main.recordings[i]!, request, other?.recordings[i]);
    const table = new SystemRows(inUse, options);
    systems.push({ table, closest: table.rows[options.indexOf(closestTo(targets, options))]! });
  }
  const detectors = await evaluateDetectors(request, main, other, first, replay);
  const { window } = (other ?? main).input;
  const length = window.until - window.from;
  const { decision, chosen, needed } = decide({
    today: [...systems.map(({ table }) => table.rows[0]!), ...detectors.today],
    changes: [...systems.flatMap(({ table }) => table.rows.slice(1)), ...detectors.changes],
    // A system cannot switch to a different detector, so do not offer any if only systems are in use.
    others: systems.length > 0 && request.from.length === 0 ? [] : detectors.others,
    ...limitsOf(targets),
    length,
    enough: RECORDING,
  });
  const systemRows = systems.flatMap(({ table, closest }) => {
    const named = decision === 'no setting' ? closest : chosen;
    return table.rows.filter((row) => row.setting.today || row === named);
  });
  const rows = [...systemRows, ...detectors.today, ...detectors.changes, ...detectors.others].map(
    ({ setting }) => setting,
  );
  const computeSensitivity = async (row: TunedRow): Promise<TuneResult['sensitivity']> =>
    systems
      .find(({ table }) => table.rows.some(({ setting }) => setting === row))
      ?.table.listSensitivity(row) ?? analyseSensitivity(detectors.taskOf(row), second, replay);
  return {
    schema: TUNE_SCHEMA,
    flatline: flatlineVersion(),
    machine: getMachineInfo(),
    targets: targets.map(({ text }) => text),
    chosenOn: {
      ...describeTrace(request, first, main.every),
      curves: [...systems.map(({ table }) => buildSystemCurve(table.rows)), ...detectors.curves],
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
    sensitivity: chosen && decision === 'change' ? await computeSensitivity(chosen.setting) : [],
  };
}

/** Builds a curve from all value sets of a system, with their results on the data used for selection. */
function buildSystemCurve(rows: readonly Option<TunedRow>[]): DetectorCurve {
  const { title, point } = rows[0]!.setting;
  return { detector: point.detector, title, setting: '', points: rows.map(({ setting }) => setting.before) };
}

async function evaluateDetectors(
  request: RecommendRequest,
  main: Heartbeats,
  other: Heartbeats | undefined,
  first: ReplayInput,
  replay: Replay,
) {
  const { targets, from, systems } = request;
  const { interval } = main.input;
  // Leave out the detectors that model a system in use: the system can only be tuned through its own
  // settings.
  const systemDetectors = new Set(
    systems.flatMap(({ system, today }) => {
      const { use, holder = { use } } = system.model(today);
      return [use, holder.use];
    }),
  );
  const grids = (await gridsFor(request.detectors, request, interval)).filter(
    (grid) => !systemDetectors.has(grid.tasks[0]!.detector),
  );
  const tasks = grids.flatMap((grid) => grid.tasks);
  const today = (await settingsFor(from, request, interval)).map(
    (task): Finalist => ({ task: { ...task, ...REPLAYED_ALONE } }),
  );
  const variants = await Promise.all(today.map(({ task }) => changesOf(task, interval)));
  const tried = await replay(
    other ? 'all configurations' : 'first half',
    [...tasks, ...variants.map(({ task }) => task)],
    first,
  );
  // Single-value changes are considered separately, because they are easier to understand and to undo.
  const changes = variants.flatMap(({ task, texts }) =>
    selectFinalists(targets, [task], tried)
      .filter(({ point }) => meets(targets, point))
      .map((finalist): Finalist => ({ ...finalist, change: texts.get(finalist.point.spec)! })),
  );
  const others = selectFinalists(targets, tasks, tried).sort((a, b) =>
    byMerit(rankOf(targets, a.point), rankOf(targets, b.point)),
  );
  const finalTasks = [...today, ...changes, ...others].map(({ task }) => task);
  const replayFinalists = async (step: string, change = (input: ReplayInput) => input) => {
    const selectionResults = await replay(step, finalTasks, change(main.input));
    const testResults = other && (await replay(step, finalTasks, change(other.input)));
    return (task: ReplayTask): SettingResult => {
      const [figures] = selectionResults.get(task)!;
      return testResults ? measuredThere(figures!, testResults.get(task)![0]!) : figures!;
    };
  };
  const getResult = await replayFinalists('best configurations');
  const getStretchedResult = await replayFinalists('longer gaps', (input) =>
    withLongerSilences(input, spareFactor(targets)),
  );
  const curves = curvesOf(grids, tried);
  const taskByRow = new Map<TunedRow, ReplayTask>();
  // `changed` is 0 for a current configuration, 1 for a single-value change, and 2 for any other.
  const toOption = ({ task, change }: Finalist, changed: number): Option<TunedRow> => {
    const wasChosen = changed > 0;
    const found = getResult(task);
    const judged = judge(targets, found, getStretchedResult(task), wasChosen);
    const { detector, file } = task;
    const setting = {
      today: !wasChosen,
      title: curves.find((curve) => curve.detector === detector)?.title ?? detector,
      ...(file && { file }),
      ...(change && { change }),
      ...rowOf(found, judged, wasChosen),
    };
    taskByRow.set(setting, task);
    return { ...judged, changed, distance: 0, setting };
  };
  // Check again for persistent suspicions: a curve does not show them, and selection did not see the second
  // half.
  const isOffered = ({ task }: Finalist): boolean => {
    const { persistent, halves: parts = [] } = getResult(task);
    return !persistent && !parts.some((part) => part.persistent);
  };
  return {
    today: today.map((finalist) => toOption(finalist, 0)),
    /** The best single-value change of each current configuration. */
    changes: changes.filter(isOffered).map((finalist) => toOption(finalist, 1)),
    /** The best configuration of each detector, best first. */
    others: others.filter(isOffered).map((finalist) => toOption(finalist, 2)),
    /** The results of all configurations on the data used for selection. */
    curves,
    taskOf: (row: TunedRow): ReplayTask => taskByRow.get(row)!,
  };
}

async function analyseSensitivity(
  task: ReplayTask,
  input: ReplayInput,
  replay: Replay,
): Promise<TuneResult['sensitivity']> {
  const variants = await around(task, input.interval);
  const tasks = variants.map((variant) => variant.task);
  const varied = await replay('sensitivity', tasks, input);
  return variants.map(({ change, task: variantTask }) => ({ change, point: varied.get(variantTask)![0]! }));
}

/**
 * A selected configuration, as the task that replays it with confidence intervals and results for each half.
 */
interface Finalist {
  readonly task: ReplayTask;
  /** The change from the current configuration, as in `pause 3s → 2s`. */
  readonly change?: string;
}

/** Selects the best configuration of each detector. */
function selectFinalists(
  targets: readonly Target[],
  tasks: readonly ReplayTask[],
  tried: ReadonlyMap<ReplayTask, readonly SettingResult[]>,
): (Finalist & { readonly point: SettingResult })[] {
  const tasksByDetector = Map.groupBy(tasks, ({ file, detector }) => file ?? detector);
  return [...tasksByDetector.values()].flatMap((detectorTasks) => {
    const point = best(
      targets,
      detectorTasks.flatMap((task) => tried.get(task)!),
    );
    if (!point) return [];
    const { detector, spec, params } = point;
    const settings = [{ detector, spec, params }];
    const task = { ...detectorTasks[0]!, ...REPLAYED_ALONE, settings };
    return [{ point, task }];
  });
}

const REPLAYED_ALONE = { together: false, intervals: true, halves: true } as const;
