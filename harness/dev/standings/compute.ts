/** Chooses settings of every detector on one recording, and measures them on another one. Systems keep their defaults. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { detectors } from '../../../detectors/index.ts';
import { tune } from '../../app/api/tune.ts';
import { main } from '../../app/cli/main.ts';
import { Terminal } from '../../app/cli/terminal.ts';
import type { Ms } from '../../base/model.ts';
import { parseAssignments } from '../../base/util/assignments.ts';
import { formatDurationExact } from '../../base/util/format-time.ts';
import { HOUR, parseDuration } from '../../base/util/units.ts';
import { systems } from '../../catalogue/systems/index.ts';
import { defaultsOf, type System } from '../../catalogue/systems/model/define.ts';
import type { CurveResult, SettingResult } from '../../judge/tuning/result.ts';
import { models } from '../../trace/generate/models.ts';
import { networks } from '../../trace/generate/networks.ts';
import { codeHashes } from './code.ts';
import {
  detectorOf,
  type GeneratedRecording,
  generateFlags,
  type ListedSystem,
  type MeasuredCandidate,
  type MeasuredPoint,
  SCHEMA,
  type Standings,
  type Suite,
  SYSTEM,
} from './data.ts';
import { ALL_SHOWN, LIMITS, settingsToTry } from './settings.ts';

export interface ComputeOptions {
  readonly date: string;
  readonly flatline: string;
  readonly days: number;
  readonly jobs: number;
  /** Address of a queue with workers that help. */
  readonly workers?: string | undefined;
  /** Earlier results. Those that nothing has changed for stay. */
  readonly known: readonly MeasuredCandidate[];
  /** Measured separately. */
  readonly suite: Suite;
  /** Compute only these (default: all). */
  readonly only?: (network: string, candidate: string) => boolean;
  readonly stop?: AbortSignal | undefined;
  readonly log: (line: string) => void;
  /** Called whenever a part is complete. */
  readonly save: (standings: Standings) => void;
}

const SEEDS = { choose: 1, measure: 2 };
const SECOND: Ms = 1000;

export async function computeStandings(options: ComputeOptions): Promise<Standings> {
  const { date, flatline, days, known, suite, only = () => true, log, save } = options;
  const listed = Object.fromEntries(
    mainSystems().map(([name, system]) => [name, listedSystem(system, days)]),
  );
  const nameOf = ({ network, candidate }: Pick<MeasuredCandidate, 'network' | 'candidate'>): string =>
    `${network} ${candidate}`;
  const candidates = [
    ...Object.keys(detectors),
    ...Object.keys(ALL_SHOWN),
    ...Object.keys(listed).map((name) => SYSTEM + name),
  ];
  const current = known.filter((one) => one.network in networks && candidates.includes(one.candidate));
  const done = new Map(current.map((one) => [nameOf(one), one]));
  const codeOf = codeHashes();
  const standings = (): Standings => ({
    schema: SCHEMA,
    flatline,
    date,
    days,
    seeds: SEEDS,
    limits: LIMITS,
    systems: listed,
    results: [...done.values()],
    suite,
  });
  /** Those whose results are missing or outdated. */
  const isMissing = (network: string, candidate: string, code: string): boolean =>
    only(network, candidate) && done.get(nameOf({ network, candidate }))?.code !== code;
  const add = (measured: readonly MeasuredCandidate[]): void => {
    for (const one of measured) done.set(nameOf(one), one);
    save(standings());
  };
  for (const [network, { delay }] of Object.entries(networks)) {
    const conditions = [models[network]!.at!(SECOND), days, SEEDS, LIMITS];
    const specs: Readonly<Record<string, readonly string[]>> = {
      ...settingsToTry(delay.mean / SECOND),
      ...ALL_SHOWN,
    };
    const wanted = [...Object.keys(detectors), ...Object.keys(ALL_SHOWN)].flatMap((candidate) => {
      const own = specs[candidate] ?? [candidate];
      const code = codeOf(detectorOf(candidate), [own, conditions]);
      return isMissing(network, candidate, code) ? [{ candidate, code, specs: own }] : [];
    });
    if (wanted.length > 0) {
      log(`${network}: ${wanted.length} detectors`);
      add(await measureDetectors(network, wanted, options));
    }
    const asked = mainSystems().flatMap(([name, system]) => {
      const candidate = `${SYSTEM}${name}`;
      const model = system.model(defaultsOf(system));
      const code = codeOf(model.use, [model, listed[name]!, models[network]!.at!(model.interval), SEEDS]);
      return isMissing(network, candidate, code) ? [{ candidate, code, about: listed[name]! }] : [];
    });
    const groups = Map.groupBy(
      asked,
      ({ about: { interval, tcp } }) => `${interval}${tcp ? ' over TCP' : ''}`,
    );
    if (groups.size > 0) log(`${network}: ${asked.length} systems`);
    for (const group of groups.values()) add(await measureSystems(network, group, options));
  }
  return standings();
}

interface Wanted {
  readonly candidate: string;
  readonly code: string;
}

async function measureDetectors(
  network: string,
  wanted: readonly (Wanted & { readonly specs: readonly string[] })[],
  options: ComputeOptions,
): Promise<MeasuredCandidate[]> {
  const recording = { network, interval: '1s', tcp: false, days: options.days };
  const toChoose = wanted.filter(({ candidate }) => !(candidate in ALL_SHOWN));
  const tried = await curvesOn(
    { ...recording, seed: SEEDS.choose },
    toChoose.flatMap(({ specs }) => specs),
    options,
  );
  const asked = wanted.flatMap(({ candidate, specs }) => {
    const chosen =
      candidate in ALL_SHOWN ? specs : chosenFrom(tried.filter(({ detector }) => detector === candidate));
    return chosen.map((spec) => ({ candidate, spec }));
  });
  const measured = await curvesOn(
    { ...recording, seed: SEEDS.measure },
    asked.map(({ spec }) => spec),
    options,
  );
  return wanted.map(({ candidate, code }) => {
    const own = measured.filter((_, i) => asked[i]!.candidate === candidate).flatMap(({ points }) => points);
    const points = candidate in ALL_SHOWN ? own : unbeaten(own);
    return { network, candidate, code, points: points.map(pointOf) };
  });
}

type Curves = CurveResult['traces'][number]['curves'];

/** A few milliseconds more than a limit do not count. */
const SLACK: Ms = 20;

/** The setting with the fewest false positives for each limit. Those that differ only in the main parameter are one specification. */
function chosenFrom(curves: Curves): string[] {
  const all = curves.flatMap(({ detector, param, points }) =>
    points.map((point) => {
      const [first = '', ...others] = point.spec.slice(detector.length + 1).split(',');
      const { name, value = '' } = parseAssignments(first)[0]!;
      return { point, detector, value, others: param === undefined ? undefined : [name, ...others] };
    }),
  );
  const best = LIMITS.flatMap((limit) => {
    const fast = all.filter(
      ({ point }) => (point.detection.p99 ?? Number.POSITIVE_INFINITY) <= limit * SECOND + SLACK,
    );
    return fast.sort((a, b) => byReliability(a.point, b.point)).slice(0, 1);
  });
  const unique = [...new Set(best)];
  const alone = unique.filter(({ others }) => others === undefined).map(({ point }) => point.spec);
  const together = Map.groupBy(
    unique.filter(({ others }) => others !== undefined),
    ({ others }) => others!.join(','),
  );
  return [
    ...alone,
    ...Array.from(together.values(), (group) => {
      const [{ detector, others }] = group as [(typeof group)[number]];
      const [name, ...rest] = others!;
      return `${detector}:${[`${name}=${group.map(({ value }) => value).join('|')}`, ...rest].join(',')}`;
    }),
  ];
}

const slowest = ({ detection: { p99 } }: SettingResult): Ms => p99 ?? Number.POSITIVE_INFINITY;

function byReliability(a: SettingResult, b: SettingResult): number {
  return a.falsePositives - b.falsePositives || slowest(a) - slowest(b);
}

/** From fast to patient, without settings that cost time and save no false positives. */
function unbeaten(points: readonly SettingResult[]): SettingResult[] {
  const kept: SettingResult[] = [];
  const sorted = points.toSorted((a, b) => slowest(a) - slowest(b) || a.falsePositives - b.falsePositives);
  for (const one of sorted)
    if (kept.length === 0 || one.falsePositives < kept.at(-1)!.falsePositives * 0.985) kept.push(one);
  return kept;
}

async function measureSystems(
  network: string,
  group: readonly (Wanted & { readonly about: ListedSystem })[],
  options: ComputeOptions,
): Promise<MeasuredCandidate[]> {
  const [{ about }] = group as [(typeof group)[number]];
  const { interval, tcp, days } = about;
  const every = parseDuration(interval)!;
  // a fair rival forgives at least one missing heartbeat
  const plain = `fixed:timeout=${PLAIN.map((beats) => formatDurationExact(Math.round(beats * every))).join('|')}`;
  const specs = [...group.map(({ candidate }) => candidate), plain];
  const recording = { network, interval, tcp, days, seed: SEEDS.measure };
  const curves = await curvesOn(recording, specs, options);
  const rivals = curves.at(-1)!.points.toSorted((a, b) => slowest(a) - slowest(b));
  return group.map(({ candidate, code }, i) => {
    const [point] = curves[i]!.points as [SettingResult];
    const equal = rivals.find(({ falsePositives }) => falsePositives <= point.falsePositives + 0.5);
    const faster = equal && slowest(equal) < slowest(point) ? slowest(equal) : slowest(point);
    const [, ...figures] = pointOf(point);
    const noticed = Number.isFinite(faster) && equal ? Math.round(faster) : 0;
    return { network, candidate, code, points: [['', ...figures]], plain: noticed };
  });
}

/** Timeouts to compare with, in heartbeat intervals. */
const PLAIN: readonly number[] = Array.from({ length: 40 }, (_, i) => 2.05 * 30 ** (i / 39));

/** Makes the recording with `flatline trace generate`, so that its file is the one that everybody else gets. */
async function curvesOn(
  recording: GeneratedRecording,
  specs: readonly string[],
  options: ComputeOptions,
): Promise<Curves> {
  if (specs.length === 0) return [];
  const folder = mkdtempSync(join(tmpdir(), 'flatline-standings-'));
  const file = join(folder, `${recording.network}.fltrace`);
  const errors: string[] = [];
  const output = { write: (text: string) => errors.push(text) };
  try {
    const terminal = new Terminal({ stdout: { write: () => undefined }, stderr: output, env: {} });
    const exitCode = await main(['trace', 'generate', ...generateFlags(recording), '-o', file], terminal);
    if (exitCode !== 0) throw new Error(errors.join(''));
    options.stop?.throwIfAborted();
    const { traces } = await tune({
      trace: file,
      detectors: specs,
      jobs: options.jobs,
      workers: options.workers,
      log: options.log,
      signal: options.stop,
    });
    return traces[0]!.curves;
  } finally {
    rmSync(folder, { recursive: true });
  }
}

function pointOf({ detector, spec, detection, falsePositives, rate }: SettingResult): MeasuredPoint {
  const { value, low, high } = rate;
  const perDay = (hourly: number): number => Number((hourly * 24).toPrecision(3));
  const whole = (time: Ms | null): number | null => (time === null ? null : Math.round(time));
  return [
    spec.slice(detector.length + 1),
    whole(detection.p50),
    whole(detection.p99),
    Number(falsePositives.toFixed(1)),
    perDay(value ?? 0),
    perDay(low ?? 0),
    typeof high === 'number' ? perDay(high) : null,
  ];
}

// Systems.

/** Without other detectors of the same system. */
function mainSystems(): [string, System][] {
  return Object.entries(systems).filter(([name]) => !name.includes(':'));
}

/** Those that send often get a day, and those that rarely do get enough heartbeats. */
function listedSystem(system: System, days: number): ListedSystem {
  const { interval } = system.model(defaultsOf(system));
  const needed = Math.ceil((FEWEST * interval) / (24 * HOUR));
  return {
    title: system.title.replace(/ \(.*\)$/, ''),
    interval: formatDurationExact(interval),
    tcp: system.transport === 'stream',
    days: interval < SECOND ? Math.max(1, Math.round(days / 7)) : Math.min(MOST_DAYS, Math.max(days, needed)),
  };
}

const FEWEST = 20_000;
const MOST_DAYS = 360;
