/**
 * The laws by which the same question gets the same verdict. Each names its exceptions, and draws no case
 * that falls under one.
 */

import { AsyncLocalStorage } from 'node:async_hooks';
import { readFileSync } from 'node:fs';
import { basename, extname, join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import type { PlannedScenario } from '../../base/model/planned-scenario.ts';
import { isInvariant } from '../../base/model/rules.ts';
import type { Result, ScenarioResult } from '../../base/result.ts';
import { Rng } from '../../base/stats/random.ts';
import { withLoadingScope } from '../../base/util/loading/loading-scope.ts';
import { mergeRuns } from '../../run/merge.ts';
import { recoverRun } from '../../run/recover.ts';
import { findSuite, resolveScenarioPath } from '../../run/scenario/find.ts';
import { createTestFolder, writeTestFiles } from '../testing/projects.ts';
import { fc } from '../testing/scenarios.ts';
import { answer, describePlan, listVerdicts, plan, planIfApplicable, run } from './answers.ts';
import { checkImprovement, checkPrintedCommands, checkTies, checkWinner } from './conclusions.ts';
import {
  drawScenario,
  drawSubject,
  PAGE_WITHOUT_HEARTBEAT,
  PRODUCTION_INTERVALS,
  pick,
  type Question,
  type SubjectKind,
  writeSubject,
} from './questions.ts';

interface Law {
  readonly title: string;
  /** The kinds of subject to test. Successive draws cycle through them. */
  readonly kinds: readonly SubjectKind[];
  readonly drawsInGate: number;
  check(random: Rng, kind: SubjectKind): Promise<void>;
}

const ALL_KINDS: readonly SubjectKind[] = ['detector', 'connection', 'cluster'];
const SUITES = { detector: 'standard', connection: 'connection', cluster: 'cluster' } as const;

const LAWS: readonly Law[] = [
  {
    title: 'neighbours change no plan',
    kinds: ['connection', 'cluster'],
    drawsInGate: 6,
    check: checkPlanBesideOthers,
  },
  {
    title: 'neighbours change no verdict',
    kinds: ALL_KINDS,
    drawsInGate: 2,
    check: checkVerdictsBesideOthers,
  },
  { title: 'a suite changes no verdict', kinds: ALL_KINDS, drawsInGate: 2, check: checkScenarioInSuite },
  { title: 'a copy has the same plan', kinds: ALL_KINDS, drawsInGate: 15, check: checkCopy },
  {
    title: 'merging and recovering change no verdict',
    kinds: ALL_KINDS,
    drawsInGate: 2,
    check: checkMergedAndRecovered,
  },
  { title: 'the time scale changes no verdict', kinds: ALL_KINDS, drawsInGate: 2, check: checkTimeScales },
  {
    title: 'helpers and noise change no finding',
    kinds: ['connection'],
    drawsInGate: 1,
    check: checkTimerStyles,
  },
  {
    title: 'a longer timeout is calmer and slower',
    kinds: ALL_KINDS,
    drawsInGate: 2,
    check: checkLongerTimeout,
  },
  {
    title: 'a stricter question keeps a failure',
    kinds: ALL_KINDS,
    drawsInGate: 2,
    check: checkStricterQuestion,
  },
  { title: 'the winner is the fastest proven row', kinds: ['detector'], drawsInGate: 2, check: checkWinner },
  { title: 'only equal speeds tie', kinds: ['detector'], drawsInGate: 2, check: checkTies },
  { title: 'an improvement passes', kinds: ['detector'], drawsInGate: 2, check: checkImprovement },
  {
    title: 'a printed command is accepted',
    kinds: ['detector'],
    drawsInGate: 2,
    check: checkPrintedCommands,
  },
];

/** Defines one test for each draw. `FUZZ_SEED` selects other draws. */
export function testLaws(listDraws: (drawsInGate: number, title: string) => readonly number[]): void {
  const { seed = 0 } = fc.readConfigureGlobal();
  let inLoadingScope = AsyncLocalStorage.snapshot();
  // All draws share one loading scope, so that each subject is compiled and measured once.
  beforeAll(() => {
    const { promise, resolve } = Promise.withResolvers<void>();
    const closed = withLoadingScope(() => {
      inLoadingScope = AsyncLocalStorage.snapshot();
      return promise;
    });
    return () => {
      resolve();
      return closed;
    };
  });
  for (const { title, kinds, drawsInGate, check } of LAWS) {
    for (const draw of listDraws(drawsInGate, title)) {
      const kind = kinds[draw % kinds.length]!;
      test(`${title}: ${kind}, draw ${draw} of seed ${seed}`, () =>
        inLoadingScope(() => check(new Rng(seed, title, draw), kind)));
    }
  }
}

async function drawBuiltIn(random: Rng, suite: string): Promise<string> {
  return pick(random, (await findSuite(suite)).scenarios);
}

function drawQuestion(random: Rng, kind: SubjectKind, health?: 'broken') {
  const interval = pick(random, PRODUCTION_INTERVALS);
  const subject = drawSubject(random, kind, health);
  const scenario = drawScenario(random, kind)(interval);
  const question = { kind, scenario, subjects: [writeSubject(subject, interval)], seed: random.below(1000) };
  return { question, subject, interval };
}

/**
 * A configuration has the same checks and trials whether it runs alone, before another or after it.
 *
 * Exceptions, all because rivals must meet the same faults to be ranked:
 * - A scenario in absolute times is stretched, warmed up and spread for the slowest system or interval.
 * - A chaos search of detectors or protocols draws its faults for the longest bounds.
 * - Clusters of different sizes all run with the most nodes, and `observe` gives all the same number of trials.
 */
async function checkPlanBesideOthers(random: Rng, kind: SubjectKind): Promise<void> {
  const scenario = random.below(10) === 0 ? 'chaos' : await drawBuiltIn(random, SUITES[kind]);
  const { question } = drawQuestion(random, kind);
  const slow = writeSubject(
    { ...drawSubject(random, kind), timeout: 12.1 },
    pick(random, PRODUCTION_INTERVALS),
  );
  const pair = [
    ...question.subjects,
    kind === 'connection' ? pick(random, [slow, slow, PAGE_WITHOUT_HEARTBEAT]) : slow,
  ];
  const planFor = (subjects: readonly string[]) =>
    planIfApplicable({ ...question, scenario, subjects, trials: 2 });
  const alone = [await planFor(pair.slice(0, 1)), await planFor(pair.slice(1))];
  const labels = alone.flatMap(listLabels);
  for (const subjects of [pair, pair.toReversed()]) {
    const together = await planFor(subjects);
    const context = `${scenario} with ${subjects.join(' ')}`;
    expect(listLabels(together).toSorted(), context).toEqual(labels.toSorted());
    for (const own of alone)
      for (const label of listLabels(own))
        expect(describePlan(together, label), context).toEqual(describePlan(own, label));
  }
}

function listLabels(planned: PlannedScenario | undefined): string[] {
  return planned?.candidates.map(({ label }) => label) ?? [];
}

/** The scenarios that apply to every drawn subject, and are quick to simulate. */
const SHORT_SCENARIOS = {
  detector: ['crash', 'lossy-link', 'gc-pause', 'partition-drop'],
  connection: ['silent', 'reconnect', 'server-restart', 'frozen', 'reset-mid-ping', 'clock-back'],
  cluster: ['follower-crash', 'follower-freeze', 'short-isolation', 'cluster-split', 'restart-in-turn'],
} as const;

/**
 * Equal plans give equal verdicts.
 *
 * Exception, besides those of `checkPlanBesideOthers`: a trial that ends with an error makes its scenario invalid
 * for all configurations, because they can no longer be ranked. That run never passes.
 */
async function checkVerdictsBesideOthers(random: Rng, kind: SubjectKind): Promise<void> {
  const { question: drawn, interval } = drawQuestion(random, kind);
  const isDrawn = kind === 'detector' || random.below(3) === 0;
  const question = {
    ...drawn,
    scenario: isDrawn ? drawn.scenario : pick(random, SHORT_SCENARIOS[kind]),
    trials: 1,
  };
  const pair = [
    ...question.subjects,
    writeSubject({ ...drawSubject(random, kind), timeout: 12.1 }, interval),
  ];
  const alone = await answer(question);
  const together = await answer({ ...question, subjects: pick(random, [pair, pair.toReversed()]) });
  expect(alone.checks).not.toEqual([]);
  for (const { label } of alone.rows)
    expect(listVerdicts(together, label), JSON.stringify(question)).toEqual(listVerdicts(alone, label));
}

/**
 * A scenario has the same verdicts alone and among others of its suite.
 *
 * Exception: a pass is inconclusive while a scenario of its `buildsOn` fails without any fault, because a subject
 * that drops healthy peers meets every deadline for detection.
 */
async function checkScenarioInSuite(random: Rng, kind: SubjectKind): Promise<void> {
  const { question } = drawQuestion(random, kind);
  const names = new Set([pick(random, SHORT_SCENARIOS[kind]), pick(random, SHORT_SCENARIOS[kind])]);
  const scenarios = await Promise.all(
    [question.scenario, ...names].map((scenario) => plan({ ...question, scenario, trials: 1 })),
  );
  // A detector takes the drawn scenario, because its `SHORT_SCENARIOS` have no checks.
  const chosen = kind === 'detector' ? scenarios[0]! : pick(random, scenarios);
  const alone = (await run([chosen])).result.scenarios[0]!;
  const { result } = await run(pick(random, [scenarios, scenarios.toReversed()]));
  expect(alone.checks).not.toEqual([]);
  expect(result.scenarios.find(({ id }) => id === chosen.id)!.checks, JSON.stringify(question)).toEqual(
    alone.checks,
  );
}

/**
 * A copy of a built-in scenario has the same plan. Under another name, only its random numbers differ.
 *
 * Exception: only a copy gets advice to edit the file.
 */
async function checkCopy(random: Rng, kind: SubjectKind): Promise<void> {
  const name = await drawBuiltIn(
    random,
    pick(random, [SUITES[kind], SUITES[kind], kind === 'cluster' ? 'patterns' : 'standard']),
  );
  const { question } = drawQuestion(random, kind);
  const subjects =
    kind === 'connection' ? pick(random, [question.subjects, [PAGE_WITHOUT_HEARTBEAT]]) : question.subjects;
  const path = await resolveScenarioPath(name);
  const text = readFileSync(path, 'utf8').replace('../../harness/index.ts', 'flatline');
  const copy = basename(path);
  const renamed = `renamed${extname(path)}`;
  const folder = createTestFolder();
  writeTestFiles(folder, { [copy]: text, [renamed]: text });
  const describe = async (scenario: string): Promise<unknown> => {
    const planned = await planIfApplicable({ ...question, subjects, scenario });
    return describePlan(planned, listLabels(planned)[0]);
  };
  const original = await describe(name);
  expect(await describe(join(folder, copy)), name).toEqual(original);
  expect(omitSeeded(await describe(join(folder, renamed))), name).toEqual(omitSeeded(original));
}

function omitSeeded(description: unknown): unknown {
  const seeded = ['faultEvents', 'offset', 'headStart'];
  return JSON.parse(JSON.stringify(description, (key, value) => (seeded.includes(key) ? undefined : value)));
}

/**
 * A run has the same verdicts if it is whole, sharded and merged, or recovered, also with known failures.
 *
 * Exception: a merge replays nothing. A known cause therefore does not accept a count that exceeds its limit only
 * in the sum of the shards.
 */
async function checkMergedAndRecovered(random: Rng, kind: SubjectKind): Promise<void> {
  const { question } = drawQuestion(random, kind, pick(random, ['broken', 'broken', undefined]));
  const scenarios = [await plan({ ...question, trials: 2 })];
  const { failures = [] } = (await run(scenarios)).result;
  const causes = failures.flatMap(({ checks }) => checks).flatMap((check) => check.causes ?? []);
  const known = pick(random, [causes, causes, causes.slice(1), ['false_positives']]).map(
    (entry) => `drawn/${entry}`,
  );
  const whole = await run(scenarios, known);
  const folders: string[] = [];
  for (const index of [1, 2]) {
    const shard = await run(scenarios, known, { index, count: 2 });
    writeTestFiles(shard.run.folder, { 'result.json': JSON.stringify(shard.result) });
    folders.push(shard.run.folder);
  }
  const merged = await mergeRuns({
    folders,
    out: createTestFolder(),
    stop: new AbortController().signal,
    say: () => undefined,
  });
  // The whole run has written no result, as if it had been killed.
  const recovered = await recoverRun(whole.run.folder, '.');
  const expected = listVerdicts(whole.result.scenarios[0]!);
  const context = JSON.stringify({ known, question });
  expect(listVerdicts(merged.result.scenarios[0]!), `merged ${context}`).toEqual(expected);
  expect(listVerdicts(recovered!.result.scenarios[0]!), `recovered ${context}`).toEqual(expected);
}

/**
 * With all times and rates scaled, the verdicts stay, and the detection time scales. So does the time in which
 * a detector is scored.
 *
 * Exceptions:
 * - TCP repeats a lost packet on its own timers, and timers have a resolution of 1 ms.
 * - Programs take a fixed time to start, so a crash meets another phase of their heartbeat, which moves its
 *   detection by up to one interval. A scenario must leave a fixed second for each restart.
 * - After a reconnect, that phase also decides whether a silence just below the timeout is noticed. A program's
 *   disturbances are therefore shorter than an interval, or longer than any timeout.
 * - The default recovery limit is at least 5 minutes, and the rules for connections have limits in seconds,
 *   such as the rate of a storm. They describe what servers and people tolerate, whatever the heartbeat.
 */
async function checkTimeScales(random: Rng, kind: SubjectKind): Promise<void> {
  const subject = drawSubject(random, kind);
  const writeScenario = drawScenario(random, kind, kind === 'detector' ? undefined : [0.4, 6.1, 12.1]);
  const seed = random.below(1000);
  const answerAt = async (interval: number) => {
    const drawn = writeScenario(interval);
    // One false positive in ten heartbeats.
    const rate = { false_positive_rate: `< ${360_000 / interval}/h` };
    const scenario = { ...drawn, thresholds: { ...drawn.thresholds, ...(kind === 'detector' && rate) } };
    const result = await answer({ kind, scenario, subjects: [writeSubject(subject, interval)], seed });
    const checks = result.checks.filter(({ rule }) => kind !== 'connection' || !isInvariant(rule));
    return {
      verdicts: listVerdicts({ checks }),
      detection: readDetectionTime(result) / interval,
      observed: result.rows[0]!.figures.observedTime / interval,
    };
  };
  const expected = await answerAt(1000);
  for (const interval of [100, 30_000]) {
    const { verdicts, detection, observed } = await answerAt(interval);
    const context = JSON.stringify({ subject, seed, scenario: writeScenario(interval) });
    expect(verdicts, context).toEqual(expected.verdicts);
    const difference = detection === expected.detection ? 0 : Math.abs(detection - expected.detection);
    expect(difference, context).toBeLessThan(kind === 'detector' ? 0.001 : 1);
    if (kind === 'detector') expect(observed, context).toBeCloseTo(expected.observed, 2);
  }
}

/** Returns Infinity if most crashes were not detected. */
function readDetectionTime({ rows }: ScenarioResult): number {
  return rows[0]!.metrics['detection_time_p50']!.value ?? Number.POSITIVE_INFINITY;
}

const SCENARIOS_BY_BUG: Readonly<Record<string, readonly string[]>> = {
  none: ['reconnect', 'fifty-reconnects', 'reset-mid-ping'],
  'watches-once': ['reconnect'],
  'stale-login': ['handshake-steps'],
  'uncleared-login': ['idle', 'reset-mid-ping'],
  'leaks-heartbeat': ['fifty-reconnects', 'reset-mid-ping'],
  'gives-up': ['server-restart', 'long-outage'],
};

/**
 * A program has the same findings, at the same lines, if its timers go through a helper or a promise, and if it
 * has an unrelated timer or log line.
 *
 * Exception: if all timers of a helper have one role, the finding names the helper's line, unless the helper
 * has a file to itself. Such a helper behaves just like a function such as `startHeartbeat()`.
 */
async function checkTimerStyles(random: Rng, kind: SubjectKind): Promise<void> {
  const bug = pick(random, Object.keys(SCENARIOS_BY_BUG));
  const direct = writeSubject({ ...drawSubject(random, kind), bug }, pick(random, [5000, 30_000]));
  const question = {
    kind,
    scenario: pick(random, SCENARIOS_BY_BUG[bug]!),
    seed: random.below(1000),
    trials: 1,
  };
  const styled = `${direct},timers=${pick(random, ['helper', 'closure', 'promise'])},noise=${pick(random, ['none', 'timer', 'log'])}`;
  const find = async (subject: string) =>
    listFindings((await run([await plan({ ...question, subjects: [subject] })])).result);
  const expected = await find(direct);
  const context = JSON.stringify({ ...question, styled });
  expect(expected.failures.length > 0, context).toBe(bug !== 'none');
  expect(await find(styled), context).toEqual(expected);
}

function listFindings({ scenarios, failures = [] }: Result): { verdicts: string[]; failures: string[] } {
  return {
    verdicts: listVerdicts(scenarios[0]!),
    failures: failures.map(
      ({ symptom, diagnosis, location }) => `${symptom.kind}: ${diagnosis?.rule} at line ${location?.line}`,
    ),
  };
}

/**
 * A longer fixed timeout has no more false positives, and detects no sooner.
 *
 * Exception: a client that has reconnected beats at another phase, which can bring its detection forward by up
 * to one interval. The timeout therefore grows by at least that.
 */
async function checkLongerTimeout(random: Rng, kind: SubjectKind): Promise<void> {
  const { question, interval } = drawQuestion(random, kind);
  const timeout = pick(random, [1.2, 1.5, 2.5, 3.5]);
  const answerWith = (length: number): Promise<ScenarioResult> =>
    answer({ ...question, subjects: [writeSubject({ kind, bug: 'none', timeout: length }, interval)] });
  const shorter = await answerWith(timeout);
  const longer = await answerWith(timeout + 1 + random.below(5));
  const context = JSON.stringify({ timeout, question });
  expect(longer.rows[0]!.figures.falsePositives, context).toBeLessThanOrEqual(
    shorter.rows[0]!.figures.falsePositives,
  );
  expect(readDetectionTime(longer), context).toBeGreaterThanOrEqual(readDetectionTime(shorter));
}

/**
 * A failure does not become a pass with a tighter threshold, or with more trials.
 *
 * Exceptions:
 * - Near its limit, a rate or a quantile fails by chance in up to 5% of runs, which more trials correct.
 * - If a detector suspects live peers for over half of the time, most crashes can strike a peer that is
 *   already suspected. Its detection time then fails as not measured, but more trials may measure it.
 */
async function checkStricterQuestion(random: Rng, kind: SubjectKind): Promise<void> {
  const { question, interval } = drawQuestion(random, kind, 'broken');
  const withLimits = (slack: number, trials: number): Question => {
    const thresholds = {
      false_positives: `<= ${slack}`,
      undetected: `<= ${slack}`,
      false_positive_rate: `< ${((1 + slack) * 30) / interval}/h`,
      detection_time: `p(50) < ${(10 + slack) * interval}ms`,
      // No subject meets this limit, so that every draw has a failure to keep.
      messages_sent: `< ${((1 + slack) * 30) / interval}/s`,
    };
    return { ...question, scenario: { ...question.scenario, thresholds }, trials };
  };
  const slack = 1 + random.below(2);
  const listWith = ({ checks }: ScenarioResult, wanted: string): string[] =>
    checks.filter(({ verdict }) => verdict === wanted).map(({ row, name }) => `${row} ${name}`);
  const failed = listWith(await answer(withLimits(slack, 1)), 'fail');
  expect(failed).not.toEqual([]);
  for (const stricter of [withLimits(random.below(slack), 1), withLimits(slack, 2 + random.below(3))]) {
    const passed = listWith(await answer(stricter), 'pass');
    expect(
      failed.filter((name) => passed.includes(name)),
      JSON.stringify(stricter),
    ).toEqual([]);
  }
}
