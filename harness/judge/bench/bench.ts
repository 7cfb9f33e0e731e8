/** Runs `flatline bench`, which measures each detector's time per heartbeat and memory per peer. */

import { extname } from 'node:path';
import { Worker } from 'node:worker_threads';
import * as z from 'zod';
import { detectors } from '../../../detectors/index.ts';
import type { DetectorDefinition } from '../../base/detector.ts';
import type { Candidate } from '../../base/model/candidate.ts';
import type { Ms } from '../../base/model/cluster.ts';
import { FlatlineError, getErrorMessage } from '../../base/util/errors.ts';
import { flatlineVersion, getMachineInfo } from '../../base/util/host.ts';
import { formatProblemList } from '../../base/util/text.ts';
import { smokeTestDetector } from '../../candidates/loading/create.ts';
import { isExternalProgram } from '../../candidates/loading/kinds.ts';
import {
  type CandidateSpec,
  expandDetectorPreset,
  SYSTEM_MODEL_PREFIX,
} from '../../candidates/loading/lineups.ts';
import { loadDetector } from '../../candidates/loading/load.ts';
import {
  dedupeByLabel,
  type LabelledSpecItem,
  rejectUnloadableDetectorFiles,
  resolveCandidates,
} from '../../candidates/loading/resolve.ts';
import { expandSystemModelSpecs } from '../../candidates/loading/systems.ts';
import {
  BENCHMARK_HEARTBEAT_INTERVAL_MS,
  CALLS_PER_SAMPLE,
  type DetectorBenchmarkOptions,
  describeSyntheticHeartbeats,
} from './measure.ts';
import {
  BENCH_RESULT_SCHEMA_ID,
  type BenchResult,
  type BenchRow,
  type DetectorBenchMetrics,
} from './result.ts';

/**
 * Measures the detectors in turn, each in a new thread. V8 optimizes a call for the classes that it has seen,
 * so in a shared thread every detector after the first would appear slower.
 * @param onStart Called with the name of each detector before it is measured.
 */
export async function runBenchmark(
  candidates: readonly BenchCandidate[],
  { seed, time, peers, interval }: Pick<DetectorBenchmarkOptions, 'seed' | 'time' | 'peers' | 'interval'>,
  onStart: (name: string) => void,
): Promise<BenchResult> {
  onStart('the baseline');
  const baseline = await measureInThread({ window: 0, seed, time, peers, interval });
  const rows: BenchRow[] = [];
  for (const { candidate, title, setting, window } of candidates) {
    onStart(candidate.label);
    const figures = await measureInThread({ candidate, window: window ?? 0, seed, time, peers, interval });
    const { label, detector, params } = candidate;
    const ratio = figures.heartbeat.p50 / baseline.heartbeat.p50;
    rows.push({ label, setting, detector, title, window, params, ratio, ...figures });
  }
  return {
    schema: BENCH_RESULT_SCHEMA_ID,
    flatline: flatlineVersion(),
    machine: getMachineInfo(),
    seed,
    beats: describeSyntheticHeartbeats(interval),
    time,
    peers,
    batch: CALLS_PER_SAMPLE,
    baseline,
    rows,
  };
}

async function measureInThread(job: DetectorBenchmarkOptions): Promise<DetectorBenchMetrics> {
  const thread = new Worker(new URL(`./thread${extname(import.meta.url)}`, import.meta.url), {
    workerData: job,
  });
  try {
    return await new Promise<DetectorBenchMetrics>((resolve, reject) => {
      thread.once('message', resolve).once('error', reject);
      thread.once('exit', () => reject(new Error('the benchmark thread exited without a result')));
    });
  } catch (error) {
    const file = job.candidate?.file;
    if (file === undefined) throw error;
    const message = `${job.candidate!.label} could not be measured: ${getErrorMessage(error)}`;
    throw new FlatlineError('detector-failed', message, { where: file });
  } finally {
    await thread.terminate();
  }
}

interface BenchCandidate {
  readonly candidate: Candidate;
  readonly title: string;
  /** The configuration's label without the window size. */
  readonly setting: string;
  readonly window: number | null;
}

/**
 * Returns the configurations to benchmark: each detector with each window size, unless the user or a system
 * fixes its window. Without `specs`, all built-in detectors are used.
 */
export async function resolveBenchmarkCandidates(
  specs: readonly CandidateSpec[] | undefined,
  windows: readonly number[],
  folder: string,
  interval: Ms = BENCHMARK_HEARTBEAT_INTERVAL_MS,
): Promise<BenchCandidate[]> {
  const selected = specs ?? Object.keys(detectors).map((use) => ({ use, with: {}, grid: {} }));
  const listed: LabelledSpecItem<BenchCandidate>[] = [];
  for (const spec of selected.flatMap((selectedSpec) => expandDetectorPreset(selectedSpec, interval))) {
    const { candidates, problems } = await resolveCandidates(
      [spec],
      interval,
      folder,
      undefined,
      undefined,
      smokeTestUnlessSimulated,
    );
    if (problems.length > 0) {
      rejectUnloadableDetectorFiles(problems, 'flag --detector');
      throw new FlatlineError('invalid-value', formatProblemList(problems.map(({ message }) => message)), {
        where: 'flag --detector',
      });
    }
    for (const candidate of candidates) {
      if (isExternalProgram(candidate.file)) {
        const message = `cannot benchmark ${candidate.label}: for an external program, the benchmark would measure the pipe instead of the detector`;
        throw new FlatlineError('unsupported', message, {
          where: candidate.file,
          fix: 'use a benchmarking tool for the program’s language',
        });
      }
      const definition = await loadDetector(candidate);
      for (const item of expandWindowSizes(
        candidate,
        definition,
        await findExplicitParams(spec, interval, folder),
        windows,
      ))
        listed.push({ label: item.candidate.label, spec, item });
    }
  }
  const { items, duplicate } = dedupeByLabel(listed);
  if (duplicate)
    throw new FlatlineError('conflicting-options', `"${duplicate}" is listed twice`, {
      where: 'flag --detector',
      fix: 'name it once',
    });
  return items;
}

/** A monitor or an observer is measured in virtual time, so it need not survive a replay. */
const smokeTestUnlessSimulated: typeof smokeTestDetector = (definition, ...others) => {
  if (!definition.monitor) smokeTestDetector(definition, ...others);
};

/** Returns the parameters that the user or a system sets explicitly. */
async function findExplicitParams(
  spec: CandidateSpec,
  interval: Ms,
  folder: string,
): Promise<Readonly<Record<string, unknown>>> {
  if (!spec.use.startsWith(SYSTEM_MODEL_PREFIX)) return { ...spec.with, ...spec.grid };
  const found = await expandSystemModelSpecs(spec, interval, folder);
  const [first] = 'message' in found ? [] : found;
  return { ...first?.spec.with, ...first?.spec.grid };
}

/** The names of the parameters that set how many heartbeats a detector remembers. */
const WINDOW_PARAMS = ['window', 'long'];

function expandWindowSizes(
  candidate: Candidate,
  { title, params: { shape } }: DetectorDefinition,
  explicit: Readonly<Record<string, unknown>>,
  windows: readonly number[],
): BenchCandidate[] {
  // The parameter must also accept a plain number, because a custom detector can use `window` for a duration.
  const param = WINDOW_PARAMS.find((name) => shape[name] && z.safeParse(shape[name], windows[0]).success);
  if (param === undefined) return [{ candidate, title, setting: candidate.label, window: null }];
  const current = candidate.params[param] as number;
  const setting = candidate.label.replace(` ${param}=${current}`, '');
  return (param in explicit ? [current] : windows).map((window) => ({
    candidate: {
      ...candidate,
      label: `${setting} ${param}=${window}`,
      params: { ...candidate.params, [param]: window },
    },
    title,
    setting,
    window,
  }));
}
