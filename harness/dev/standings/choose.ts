/** Chooses the configurations of the standings with the search that `tune` and `run --fit` use. */

import type { TuneOptions } from '../../app/api/tune.ts';
import { withRemoteWorkers } from '../../app/api/workers.ts';
import type { Ms } from '../../base/model/cluster.ts';
import { loadDetector } from '../../candidates/loading/load.ts';
import { formatDetectorParamValues } from '../../candidates/loading/param-values.ts';
import type { DetectorParams } from '../../judge/scoring/margins/ranges.ts';
import { runReplayTasks } from '../../judge/tuning/pool.ts';
import { buildReplayInput } from '../../judge/tuning/replay-input.ts';
import type { TraceSearchAnswer, TraceSearchTask } from '../../judge/tuning/search/trace-search.ts';
import { openTrace } from '../../trace/find.ts';
import { DETECTION_TIME_LIMITS_SECONDS } from './settings.ts';

/** Every detector's shapes are compared on about this many heartbeats. A judgement call that limits CPU time. */
const SHAPE_HEARTBEATS = 10_000;
/** A setting right at a limit may exceed it on the second trace, so a margin 5% smaller is measured too. */
const MARGIN_STEPS = [-5, 0];

interface ChoiceOptions extends Pick<TuneOptions, 'workers'> {
  readonly jobs: number;
  readonly stop?: AbortSignal | undefined;
  readonly log: (line: string) => void;
}

/**
 * For each detector and detection-time limit, finds the configuration with the fewest false positives on a trace.
 * @returns the `--detector` arguments, by detector
 */
export async function chooseStandingsSpecs(
  file: string,
  detectors: readonly string[],
  { jobs, workers: address, log, stop = new AbortController().signal }: ChoiceOptions,
): Promise<Map<string, string[]>> {
  const input = buildReplayInput(openTrace(file), file, {});
  const tasks = await Promise.all(detectors.map(buildSearchTask));
  const answers = await withRemoteWorkers({ address, where: 'flag --workers', stop, say: log }, (workers) =>
    runReplayTasks('search', tasks, input, {
      jobs,
      workers,
      stop,
      cache: undefined,
      progress: () => undefined,
    }),
  );
  const specs = new Map<string, string[]>();
  for (const task of tasks)
    specs.set(task.detector, await formatSweeps(task, answers.get(task)!, input.interval));
  return specs;
}

async function buildSearchTask(detector: string): Promise<TraceSearchTask> {
  const definition = await loadDetector({ detector });
  return {
    kind: 'search',
    detector,
    params: definition.params.parse({}),
    pinned: [],
    // The longest limit comes first, because its shape usually suits the shorter ones too.
    goals: DETECTION_TIME_LIMITS_SECONDS.toReversed().map((seconds) => ({
      kind: 'detection limit',
      quantile: 0.99,
      limit: 1000 * seconds,
    })),
    shapeHeartbeats: SHAPE_HEARTBEATS,
    marginSteps: MARGIN_STEPS,
  };
}

/** Merges the settings of each shape into a sweep, which one pass can replay. */
async function formatSweeps(
  task: TraceSearchTask,
  answers: readonly TraceSearchAnswer[],
  interval: Ms,
): Promise<string[]> {
  const definition = await loadDetector(task);
  const grid = definition.grid({ interval });
  const defaults = formatDetectorParamValues(definition, task.params);
  const margin = answers[0]?.marginParam;
  if (margin === undefined) throw new Error(`no parameter of ${task.detector} changes its timeout`);
  // `tune` varies each parameter of the grid that a spec leaves out.
  const formatShape = (setting: DetectorParams): string =>
    Object.entries(setting)
      .filter(([param, text]) => param !== margin && (param in grid || text !== defaults[param]))
      .map(([param, text]) => `,${param}=${text}`)
      .join('');
  const written = answers
    .flatMap(({ settings }) => settings)
    .map((setting) => formatDetectorParamValues(definition, setting));
  return Array.from(Map.groupBy(written, formatShape), ([shape, settings]) => {
    const margins = new Set(settings.map((setting) => setting[margin]));
    return `${task.detector}:${margin}=${[...margins].join('|')}${shape}`;
  });
}
