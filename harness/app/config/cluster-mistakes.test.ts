/** Plans runs of cluster definitions and config files that have the mistakes of a new user. */
import { expect, test } from 'vitest';
import { listFixedKnownFailures } from '../../../reports/checks/known-failures.ts';
import { buildMissingStoreBlocks } from '../../../reports/programs/sections/missing-store.ts';
import { resolveRealSystems } from '../../candidates/programs/real-systems.ts';
import { logLines } from '../../catalogue/systems/logs/lines.ts';
import { LogOpinionTracker } from '../../catalogue/systems/run/shared/opinions.ts';
import { createTestFolder, writeTestFiles } from '../../dev/testing/projects.ts';
import { describeScenarioPatterns } from '../../judge/scoring/totals/row-pattern.ts';
import { acceptKnownFailures } from '../../run/known-failures.ts';
import { findAndLoadConfig } from './config.ts';
import { planRun } from './select.ts';

const SETTINGS = "settings: { timeout: setting.duration('2s', 'The timeout.') },";

/** Writes a healthy definition. Later keys replace earlier ones, so each part can override its defaults. */
function writeSystem({ top = SETTINGS, run = '', process = '' } = {}) {
  const folder = createTestFolder();
  writeTestFiles(folder, {
    'mine.mjs': `import { defineSystem, logLines, setting } from 'flatline';
export default defineSystem({
  ${top}
  run: {
    members: 3, leads: [/elected/], stepsDown: [/resigned/],
    start: (me) => [{ command: ['node', import.meta.filename, me.name], ready: /ready/, ${process} }],
    ${run}
  },
});`,
  });
  return { written: ['./mine.mjs'], folder, where: 'flag --system' };
}

async function planProject(fields: string, parts = {}) {
  const { folder } = writeSystem(parts);
  const project = `{ name: 'mine', cluster: 'simulated', system: './mine.mjs', ${fields} }`;
  writeTestFiles(folder, { 'flatline.config.mjs': `export default { projects: [${project}] };` });
  return planRun(await findAndLoadConfig('flatline.config.mjs', folder), { named: [] });
}

test('unknown keys only warn, once each, with the nearest key', async () => {
  const { warnings } = await resolveRealSystems(writeSystem({ run: 'stepDown: []', process: 'env: {}' }));
  expect(warnings).toEqual([
    'warning: mine.mjs: the unknown key "stepDown" in run is ignored; did you mean "stepsDown"?',
    'warning: mine.mjs: the unknown key "env" in a process of run.start() is ignored; did you mean "environment"?',
  ]);
  expect((await resolveRealSystems(writeSystem())).warnings).toEqual([]);
});

test.for([
  [{ top: '' }, 'the definition has no settings'],
  [{ run: "leads: ['elected']" }, 'run.leads must be a list of regular expressions'],
  [{ run: 'leads: /elected/' }, 'run.leads must be a list of patterns: write [/elected/]'],
  [{ run: "stepsDown: 'resigned'" }, 'run.stepsDown must be a list'],
  [{ run: 'controls: /controls/' }, 'run.controls must be a list'],
  [{ run: 'members: undefined' }, 'run.members must be the number of nodes'],
  [{ process: "ready: me.number === 2 ? 'ready' : /ready/" }, 'for n2 needs one regular expression as ready'],
  [{ top: `${SETTINGS} log: { suspect: [/down/] },` }, 'log must come from logLines()'],
  [{ top: `${SETTINGS} log: logLines({ suspect: ['down'] }),` }, 'suspect in logLines() must be a list'],
  [{ top: `${SETTINGS} log: logLines({}),` }, 'logLines() needs suspect'],
] as const)('a definition with %o is refused: %s', async ([parts, message]) => {
  await expect(resolveRealSystems(writeSystem(parts))).rejects.toMatchObject({
    code: 'invalid-file',
    message: expect.stringContaining(message),
    where: expect.stringContaining('mine.mjs'),
  });
});

test.for(['g', 'y'])('a pattern with the flag %s matches every line', (flag) => {
  const log = logLines({ suspicion: 'down', suspect: [new RegExp('(?<peer>n1) down', flag)] });
  const tracker = new LogOpinionTracker(log, { members: 3, leads: [new RegExp('elected', flag)] }, []);
  for (const node of [1, 2]) {
    expect(log.read('n1 down')).toHaveLength(1);
    expect(tracker.leader(node, 'elected')).toBe(node);
  }
});

test.for([
  { first: "['redis-server']", run: '', overlap: 900, warnings: 1 },
  { first: "['node', 'store.js']", run: '', overlap: 900, warnings: 1 },
  { first: "['redis-server']", run: '', overlap: 0, warnings: 0 },
  { first: "['redis-server']", run: "store: 'n1'", overlap: 900, warnings: 0 },
  { first: "['node', 'node.js', '--bootstrap']", run: '', overlap: 900, warnings: 0 },
])(
  'a store is suggested only for an overlap beside an odd node: %o',
  async ({ first, run, overlap, warnings }) => {
    const process = `command: me.number === 1 ? ${first} : ['node', 'node.js', me.name]`;
    const { candidates } = await resolveRealSystems(writeSystem({ run, process }));
    const rows = [{ label: 'mine', metrics: { leader_overlap: { value: overlap } } }];
    const scenario = { rows, ...describeScenarioPatterns({ heartbeat: { pattern: [] } }, candidates) };
    expect(buildMissingStoreBlocks([scenario, scenario])).toHaveLength(warnings);
  },
);

test('the suite refuses a single node', async () => {
  await expect(planProject("suite: 'cluster'", { run: 'members: 1' })).rejects.toThrow(
    /needs 2 or more nodes.*mine has 1/,
  );
});

test('a refused simulation names the setting of the project that asked for it', async () => {
  const planned = planProject("scenarios: ['leader-crash']", { process: "command: ['redis-server']" });
  await expect(planned).rejects.toMatchObject({
    where: expect.stringMatching(/flatline\.config\.mjs.*cluster/),
    fix: expect.stringMatching(/--live.*real files and data.*cluster: 'live' in the project "mine"/),
  });
});

test('a list of known failures can be one text, and a rule that held is stale where it was listed', async () => {
  const { scenarios, knownFailures } = await planProject(
    "scenarios: ['leader-crash', 'follower-crash'], knownFailures: ['leader-elected, follower-crash/single-leader']",
  );
  const heldRules = ['leader-elected', 'single-leader'].map((name) => ({ name, row: 'mine', trials: 1 }));
  const passed = {
    state: 'complete',
    trialCount: { completed: 1, planned: 1 },
    checks: [],
    warnings: [],
    heldRules,
  };
  const listFixed = (changes = {}): string[] => {
    const results = scenarios.map(({ id, name }) => ({ ...passed, id, title: name, ...changes }));
    return acceptKnownFailures(results, knownFailures).flatMap(listFixedKnownFailures);
  };
  expect(listFixed()).toEqual(['follower-crash/single-leader']);
  expect(
    listFixed({ checks: [{ name: 'single-leader', row: 'other', level: 'fail', verdict: 'fail' }] }),
  ).toEqual([]);
});
