/**
 * Runs each recipe of the guides that states a requirement, with a subject that just meets it and one that
 * just misses it: by 10% for a time, and by a factor of three for a rate or a size. The subjects follow from
 * theory. If a verdict is wrong or inconclusive, fix the recipe or the product, and keep the margins.
 */
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import type { Result } from '../../base/result.ts';
import { flatline, JSON_REPORTER_ONLY_FLAGS, readLatestResult, SINGLE_JOB_FLAGS } from './cli.ts';
import {
  createGuideProject,
  editGuideExample,
  extractGuideCommands,
  GUIDE_PATHS,
  readGuideText,
  splitShellArguments,
} from './guides.ts';
import { writeTestFiles } from './projects.ts';
import { buildSteadyHeartbeats, buildTestObservation, buildTestTrace, writeTestTrace } from './traces.ts';

type Pair<T> = readonly [meets: T, misses: T];
/** The parameters of a detector, or the settings of a system. */
type Subject = Readonly<Record<string, number>>;
/** The subjects for each check, by a part of the check's condition. */
type Requirements = Readonly<Record<string, Pair<Subject>>>;

interface Recipe {
  readonly guide: string;
  /** The code block or the command, as the guide has it. */
  readonly text: string;
  /** A project with the guide's example files. */
  readonly cwd: string;
}
type RecipeTest = (recipe: Recipe) => Promise<void>;
type RecipeEntry = readonly [guide: string, marker: string, check: RecipeTest];

const DETECTOR = 'adjustable-detector.js';
const LIMIT_IN_FILE = /\b(thresholds|expect|chaos|budget|targets):|recoveryLimit|toBe(Less|Greater)Than/;
const LIMIT_IN_COMMAND = /flatline .* --(budget|target|threshold|max|max-lost|detection) /;

function listRecipes(guide: string): string[] {
  const blocks = [...readGuideText(guide).matchAll(/^```(\w*)\n([\s\S]*?)^```$/gm)];
  return blocks.flatMap(([, language, code]) => {
    if (/^(ya?ml|json|ts|m?js)$/.test(language!) && LIMIT_IN_FILE.test(code!)) return [code!];
    return code!
      .replaceAll('\\\n', '')
      .split('\n')
      .filter((line) => LIMIT_IN_COMMAND.test(line));
  });
}

function aroundTime<T>(limit: number, build: (time: number) => T): Pair<T> {
  return [build(Math.round(0.9 * limit)), build(Math.round(1.1 * limit))];
}

function aroundRate<T>(limit: number, build: (rate: number) => T): Pair<T> {
  return [build(limit / 3), build(limit * 3)];
}

/**
 * A crash falls evenly between two heartbeats. So the quantile q of the detection time is the timeout, plus the
 * delay, minus (1 − q) × interval / (1 − loss).
 */
function detectingIn(
  limit: number,
  quantile: number,
  { delay = 0, loss = 0, interval = 100 } = {},
): Pair<Subject> {
  return aroundTime(limit, (time) => ({
    timeout: Math.round(time - delay + ((1 - quantile) * interval) / (1 - loss)),
  }));
}

/** Only a heartbeat that arrives can start a planted false positive. */
function erringPerHour(limit: number, loss = 0, params: Subject = {}): Pair<Subject> {
  return aroundRate(limit, (rate) => ({ ...params, perHour: rate / (1 - loss) }));
}

function sendingPerSecond(limit: number, perHeartbeat: number): Pair<Subject> {
  return aroundRate(limit, (rate) => ({ interval: Math.round((1000 * perHeartbeat) / rate) }));
}

/** The bytes of a default heartbeat on its own TCP connection, from docs/overhead.md. */
const WIRE_BYTES = 496;

function formatSpec(name: string, subject: Subject): string {
  const unit = (key: string): string =>
    !name.endsWith(DETECTOR) && /^(interval|timeout)$/.test(key) ? 'ms' : '';
  return `${name}:${Object.entries(subject)
    .map(([key, value]) => `${key}=${value}${unit(key)}`)
    .join(',')}`;
}

function listSpecs(name: string, requirements: Requirements): string[] {
  return [
    ...new Set(
      Object.values(requirements)
        .flat()
        .map((subject) => formatSpec(name, subject)),
    ),
  ];
}

/** Uses the built-in `fixed` if the subjects need only a timeout. */
function listDetectors({ cwd }: Recipe, requirements: Requirements): string[] {
  const params = Object.values(requirements).flat().flatMap(Object.keys);
  return listSpecs(
    params.every((param) => param === 'timeout') ? 'fixed' : join(cwd, DETECTOR),
    requirements,
  );
}

/** Returns the guide's first simulation of a file, without its subjects, or else a plain simulation. */
function findCommand({ guide }: Recipe, file: string): string[] {
  const own = extractGuideCommands(guide).find(
    (command) => command.includes(file) && command.includes('--simulate'),
  );
  return splitShellArguments((own ?? `run ./${file} --simulate`).replace(/ (-d|--system)( [^-\s]\S*)+/, ''));
}

function readFileName({ text }: Recipe): string {
  return /^# (\S+)/.exec(text)![1]!;
}

async function runCommand({ cwd }: Recipe, args: readonly string[], exitCode = 1): Promise<Result> {
  const ended = await flatline([...args, '--out', 'out', ...JSON_REPORTER_ONLY_FLAGS, ...SINGLE_JOB_FLAGS], {
    cwd,
  });
  expect.soft(ended.exitCode, ended.stderr).toBe(exitCode);
  return readLatestResult(cwd);
}

/** Returns the label of the first row that has the subject's values. */
function findLabel({ rows, interval }: Result['scenarios'][number], subject: Subject): string | undefined {
  return rows.find((row) => {
    const values: Record<string, unknown> = { interval, ...row.params };
    return Object.entries(subject).every(([key, value]) => values[key] === value);
  })?.label;
}

function expectVerdicts({ scenarios }: Result, requirements: Requirements): void {
  expect(scenarios).not.toEqual([]);
  for (const scenario of scenarios) {
    for (const [condition, subjects] of Object.entries(requirements)) {
      const checks = subjects.map((subject) =>
        scenario.checks.find(
          (check) => check.row === findLabel(scenario, subject) && check.condition.includes(condition),
        ),
      );
      const reasons = `${scenario.name}, ${condition}: ${checks.map((check) => check?.why).join(' | ')}`;
      expect
        .soft(
          checks.map((check) => check?.verdict),
          reasons,
        )
        .toEqual(['pass', 'fail']);
    }
  }
}

/** A budget gives no verdict. The subject that misses it is the faster one, and must not be named the best. */
function expectBest({ findings, scenarios }: Result, [meets]: Pair<Subject>): void {
  expect(findings[0]).toMatchObject({
    kind: expect.stringMatching(/^fastest (?!without)/),
    candidates: [findLabel(scenarios[0]!, meets)],
  });
}

function withDetectors(requirements: Requirements): RecipeTest {
  return async (recipe) => {
    const command = [
      ...findCommand(recipe, readFileName(recipe)),
      '-d',
      ...listDetectors(recipe, requirements),
    ];
    expectVerdicts(await runCommand(recipe, command), requirements);
  };
}

function withIntervals(requirements: Requirements): RecipeTest {
  return async (recipe) => {
    // The limit on memory has its own entry, and would be measured again at each interval.
    const limits = recipe.text.replace(/.*state_bytes.*/, '');
    writeTestFiles(recipe.cwd, { 'limits.yaml': `duration: 60s\n${limits}` });
    const intervals = Object.values(requirements)
      .flat()
      .map(({ interval }) => `${interval}ms`);
    const command = [...findCommand(recipe, 'limits.yaml'), '-d', 'fixed', '--interval', intervals.join('|')];
    const { scenarios } = await runCommand(recipe, command);
    for (const [condition, subjects] of Object.entries(requirements)) {
      const verdicts = subjects.map((subject) => {
        const { checks } = scenarios.find(({ interval }) => interval === subject['interval'])!;
        return checks.find((check) => check.condition.includes(condition))?.verdict;
      });
      expect.soft(verdicts, condition).toEqual(['pass', 'fail']);
    }
  };
}

/** Gives the guide's `heartbeat.js` settings for its retry delay, and for needless closes per hour. */
function addHeartbeatSettings({ cwd }: Recipe): void {
  const edit = (from: string, to: string): void => editGuideExample(cwd, 'heartbeat.js', from, to);
  edit('timeout: 2000 }', 'timeout: 2000, retry: 200, perHour: 0 }');
  edit('100 + 200 * Math.random()', 'settings.retry');
  edit(
    "socket.on('close', scheduleRetry);",
    "$& socket.on('ping', () => Math.random() < settings.perHour * settings.interval / 3.6e6 && socket.terminate());",
  );
}

function withHeartbeats(requirements: Requirements): RecipeTest {
  return async (recipe) => {
    addHeartbeatSettings(recipe);
    const command = [
      ...findCommand(recipe, readFileName(recipe)),
      '--system',
      ...listSpecs('./heartbeat.js', requirements),
    ];
    expectVerdicts(await runCommand(recipe, command), requirements);
  };
}

function writeTrace(
  path: string,
  hours: number,
  interval: number,
  isLost = (_seq: number): boolean => false,
): void {
  const beats = buildSteadyHeartbeats((hours * 3_600_000) / interval, interval, (seq) =>
    isLost(seq) ? null : 1,
  );
  writeTestTrace(path, buildTestTrace([buildTestObservation(beats)], { about: { interval } }));
}

/** At 2% loss, two heartbeats in a row are lost 34 times a day, and four once in 74 days. */
const checkFirstExample: RecipeTest = async (recipe) => {
  const command = recipe.text.replace(/^.*?flatline /, '').replace(/fixed:\S+ phi:8 akka/, 'fixed:2.5s|4.5s');
  const { findings } = await runCommand(recipe, command.split(' '), 0);
  expect(findings[0]).toMatchObject({ candidates: ['fixed timeout=4.5s'] });
};

/** At 2% loss, 100,000 links lose four heartbeats in a row 45 times a day, and five 0.9 times. */
const checkFleetExample: RecipeTest = async (recipe) => {
  const command = splitShellArguments(recipe.text.replace(/^.*?flatline /, ''));
  const { findings } = await runCommand(recipe, [...command, '--no-config'], 0);
  expect(findings[0]).toMatchObject({ candidates: ['fixed timeout=165s'] });
};

/** Each entry has a guide, a text that identifies the recipe in it, and the test. */
const RECIPES: readonly RecipeEntry[] = [
  ['README.md', 'phi:8 akka', checkFirstExample],
  ['docs/getting-started.md', 'phi:8 akka', checkFirstExample],
  ['docs/results.md', 'phi:8 akka', checkFirstExample],
  ['docs/run.md', 'per cluster', checkFleetExample],
  [
    'docs/run.md',
    '"fixed:2.5s|3.5s"',
    async (recipe) => {
      const subjects = aroundRate(10, (perHour) => ({ timeout: perHour < 10 ? 6500 : 5500, perHour }));
      const command = splitShellArguments(recipe.text.replace(/^.*?flatline | -d \S+ phi/g, ''));
      const detectors = listDetectors(recipe, { subjects });
      expectBest(await runCommand(recipe, [...command, '-d', ...detectors], 0), subjects);
    },
  ],
  [
    'docs/run.md',
    '--network db1.fltrace',
    async (recipe) => {
      // Gaps of 6 s come three times a day, which the timeout of 3.5 s suspects and that of 8 s does not.
      writeTrace(join(recipe.cwd, 'db1.fltrace'), 4 * 24, 1000, (seq) => seq % 28_800 >= 28_795);
      const command = splitShellArguments(recipe.text.replace(/^.*?flatline /, ''));
      const { findings } = await runCommand(recipe, command, 0);
      expect(findings[0]).toMatchObject({ candidates: ['fixed timeout=8s'] });
    },
  ],
  [
    'docs/getting-started.md',
    '# scenarios/gc.yaml',
    withDetectors({
      'p(90) < 6s': detectingIn(6000, 0.9, { delay: 20, interval: 1000 }),
      '< 1/day': erringPerHour(1 / 24, 0, { timeout: 8000 }),
    }),
  ],
  ['docs/scenarios.md', '# outage.yaml', withDetectors({ suspected: detectingIn(7000, 1, { delay: 30 }) })],
  [
    'docs/chaos.md',
    '# strict.yaml',
    withDetectors({
      detection: detectingIn(1500, 1),
      // The first heartbeat takes up to 100 ms, and the distrust ends 50 ms before a later one.
      recovery: aroundTime(3000, (time) => ({ distrust: time - 150 })),
    }),
  ],
  [
    'docs/ci.md',
    '# scenarios/workers.yaml',
    withDetectors({
      'p(99) < 60s': detectingIn(60_000, 0.99, { loss: 0.02, interval: 10_000 }),
      // At 2% loss, 300 links lose four heartbeats in a row 0.41 times a day, and three 20 times.
      '< 1/day': [{ timeout: 45_000 }, { timeout: 35_000 }],
    }),
  ],
  ['docs/overhead.md', '< 3kB/s', withIntervals({ '< 3kB/s': sendingPerSecond(3000, WIRE_BYTES) })],
  [
    'docs/reference/comparison.md',
    'messages_sent',
    withIntervals({
      '< 15/s': sendingPerSecond(15, 1),
      '< 1kB/s': sendingPerSecond(1000, 64),
      '< 6kB/s': sendingPerSecond(6000, WIRE_BYTES),
    }),
  ],
  [
    'docs/reference/comparison.md',
    'state_bytes',
    async (recipe) => {
      const text = `# limits.yaml\nduration: 10s\n${recipe.text}`;
      writeTestFiles(recipe.cwd, { 'limits.yaml': text });
      await withDetectors({ '< 20kB': aroundRate(20_000, (bytes) => ({ bytes })) })({ ...recipe, text });
    },
  ],
  [
    'docs/reference/running.md',
    "name: 'simulated'",
    async (recipe) => {
      const requirements = { 'p(90) < 750ms': detectingIn(750, 0.9) };
      const command = ['run', '--project', 'simulated', '-d', ...listDetectors(recipe, requirements)];
      expectVerdicts(await runCommand(recipe, command), requirements);
    },
  ],
  [
    'docs/reference/running.md',
    "name: 'wan'",
    async (recipe) => {
      writeTestFiles(recipe.cwd, { 'traces/.keep': '' });
      writeTrace(join(recipe.cwd, 'traces/wan.fltrace'), 72, 500);
      const requirements = {
        'p(99) < 1s': detectingIn(1000, 0.99, { interval: 500 }),
        '< 1/h': erringPerHour(1),
      };
      const command = ['run', '--project', 'wan', '-d', ...listDetectors(recipe, requirements)];
      expectVerdicts(await runCommand(recipe, command), requirements);
    },
  ],
  [
    'docs/applications.md',
    '# half-open.yaml',
    // At the worst phase, detection takes the interval plus the timeout.
    withHeartbeats({
      'within 30s': aroundTime(30_000, (time) => ({ interval: 20_000, timeout: time - 20_000 })),
    }),
  ],
  [
    'docs/applications.md',
    '# minute-outage.yaml',
    // The retry delay starts with the crash, 60 s before the restart.
    withHeartbeats({ 'within 45s': aroundTime(45_000, (time) => ({ retry: 60_000 + time })) }),
  ],
  [
    'docs/applications.md',
    '# rough-link.yaml',
    async (recipe) => {
      // Random loss leaves no exact time that a server must tolerate. So the subjects differ by the smallest
      // step of a count: the guide's server drops no healthy client, and the edited one drops exactly one.
      const command = [...findCommand(recipe, 'rough-link.yaml'), '--system', './server.flatline.ts'];
      const judge = async (exitCode: number): Promise<string | undefined> => {
        const { scenarios } = await runCommand(recipe, command, exitCode);
        const { checks } = scenarios.find(({ name }) => name === 'rough-link')!;
        return checks.find(({ condition }) => condition === 'false_positives <= 0')?.verdict;
      };
      expect(await judge(0)).toBe('pass');
      const dropOnce =
        'setTimeout(() => sockets.clients.forEach((socket) => socket.terminate()), 25 * 60_000);';
      editGuideExample(recipe.cwd, 'src/main.ts', /$/, dropOnce);
      expect(await judge(1)).toBe('fail');
    },
  ],
  [
    'docs/connections.md',
    "recoveryLimit = '90s'",
    async (recipe) => {
      addHeartbeatSettings(recipe);
      editGuideExample(recipe.cwd, 'heartbeat.js', /$/, recipe.text);
      // The server is down for 2 × (interval + timeout), which is 8 s.
      const requirements = { trusted: aroundTime(90_000, (time) => ({ retry: 8000 + time })) };
      const command = [
        'run',
        'server-restart',
        '--simulate',
        '--system',
        ...listSpecs('./heartbeat.js', requirements),
      ];
      expectVerdicts(await runCommand(recipe, command), requirements);
    },
  ],
  [
    'docs/connections.md',
    '--budget 1/h',
    async (recipe) => {
      addHeartbeatSettings(recipe);
      // Both timeouts outlast the dropouts, and a needless close counts on one of the two links.
      const subjects = aroundRate(1, (perHour) => ({
        interval: 10_000,
        timeout: perHour < 1 ? 90_000 : 60_000,
        perHour: 2 * perHour,
      }));
      const command = [
        ...findCommand(recipe, 'network.yaml'),
        '--system',
        ...listSpecs('./heartbeat.js', { subjects }),
      ];
      expectBest(await runCommand(recipe, command, 0), subjects);
    },
  ],
  [
    'docs/timeout.md',
    '--system akka',
    async ({ cwd, text }) => {
      // The subjects are two networks. Akka's defaults suspect once in each gap of 8 s.
      const decisions = [];
      for (const period of aroundRate(1, (perDay) => Math.round(86_400 / perDay))) {
        writeTrace(join(cwd, 'db1.fltrace'), 14 * 24, 1000, (seq) => seq % period >= period - 7);
        const command = splitShellArguments(text.replace(/^.*?flatline /, ''));
        const { stdout } = await flatline([...command, '--json', ...SINGLE_JOB_FLAGS], { cwd });
        decisions.push(JSON.parse(stdout).decision);
      }
      expect(decisions).toEqual(['keep', 'change']);
    },
  ],
];

/** Recipes that cannot be given two subjects in virtual time. */
const EXEMPT_RECIPES = [
  // These commands search for a configuration, so they choose their own subjects.
  ['docs/getting-started.md', '--simulate --fit'],
  ['docs/detectors.md', '--simulate --fit'],
  ['docs/run.md', '--simulate --fit'],
  ['docs/timeout.md', 'tune db1.fltrace -d fixed'],
  // The walkthrough runs this gate live.
  ['README.md', 'undetected <= 0'],
  ['docs/getting-started.md', 'undetected <= 0'],
  // `outage` measures a running cluster in real time.
  ['docs/outage.md', '--max 10s'],
] as const;

/** The markers of the recipes whose own commands take three CPU seconds or more. */
const SLOW_MARKERS = [
  'phi:8 akka',
  '# strict.yaml',
  "name: 'simulated'",
  '# rough-link.yaml',
  '--budget 1/h',
  '--system akka',
  '--network db1.fltrace',
  '# scenarios/gc.yaml',
  '# scenarios/workers.yaml',
  '# half-open.yaml',
  '# minute-outage.yaml',
];

export function listRecipeEntries(speed: 'fast' | 'slow'): RecipeEntry[] {
  return RECIPES.filter(([, marker]) => SLOW_MARKERS.includes(marker) === (speed === 'slow'));
}

export function findRecipesWithoutEntry(): string[] {
  const entries = [...RECIPES, ...EXEMPT_RECIPES];
  return GUIDE_PATHS.filter((guide) => !guide.startsWith('docs/reference/')).flatMap((guide) =>
    listRecipes(guide)
      .filter((text) => !entries.some(([path, marker]) => path === guide && text.includes(marker)))
      .map((text) => `${guide}: ${text}`),
  );
}

export async function checkRecipe(guide: string, marker: string, check: RecipeTest): Promise<void> {
  const texts = listRecipes(guide).filter((text) => text.includes(marker));
  expect(texts).toHaveLength(1);
  const cwd = createGuideProject(guide);
  copyFileSync(join(import.meta.dirname, 'subjects', DETECTOR), join(cwd, DETECTOR));
  await check({ guide, text: texts[0]!, cwd });
}
