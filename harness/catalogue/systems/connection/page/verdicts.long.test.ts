/** Runs a correct heartbeat in a page, and one with each of several bugs, in virtual time. */
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import {
  flatline,
  JSON_REPORTER_ONLY_FLAGS,
  readLatestResult,
  SINGLE_JOB_FLAGS,
} from '../../../../dev/testing/cli.ts';
import { createPageProject, readClientLog } from '../../../../dev/testing/page-project.ts';

const FLAGS = ['--simulate', '--keep-logs', '--out', 'out', ...SINGLE_JOB_FLAGS, ...JSON_REPORTER_ONLY_FLAGS];
const TRIAL = { description: 'limits', stretch: false, warmup: '1s', trials: 1 };
const SCENARIOS = {
  'long-silence': { ...TRIAL, duration: '8m', faults: [{ fault: 'partition', kind: 'drop' }] },
  'long-hang': {
    ...TRIAL,
    duration: '5m',
    faults: [
      { fault: 'reset', for: '1ms' },
      { fault: 'hang', at: '1ms' },
    ],
  },
};
const PROJECTS = [
  {
    name: 'correct',
    system: './subject.mjs',
    scenarios: ['silent', 'nat', 'client-close', 'server-restart'],
  },
  {
    name: 'no-timers',
    system: './subject.mjs:hasNoTimers=true',
    scenarios: ['silent', './long-silence.yaml', './long-hang.yaml'],
  },
  { name: 'waits', system: './subject.mjs:waitsForClose=true', scenarios: ['silent', './long-silence.yaml'] },
  { name: 'no-owner', system: './subject.mjs:neverReconnects=true', scenarios: ['server-restart'] },
  { name: 'keeps-handlers', system: './subject.mjs:keepsHandlers=true', scenarios: ['client-close'] },
];

const cwd = createPageProject('page-heartbeat');
let result: ReturnType<typeof readLatestResult>;
afterAll(() => rmSync(cwd, { recursive: true, force: true }));
beforeAll(async () => {
  for (const [name, scenario] of Object.entries(SCENARIOS))
    writeFileSync(join(cwd, `${name}.yaml`), JSON.stringify(scenario));
  writeFileSync(
    join(cwd, 'flatline.config.mjs'),
    `export default ${JSON.stringify({ projects: PROJECTS })};`,
  );
  const { exitCode, stderr } = await flatline(['run', '--config', 'flatline.config.mjs', ...FLAGS], {
    cwd,
  });
  expect(exitCode, stderr).toBe(1);
  result = readLatestResult(cwd);
});

function findScenarioId(project: string, name: string): string {
  return result.scenarios.find((scenario) => scenario.project === project && scenario.id.includes(name)).id;
}

test('a correct page passes, although it cannot destroy a socket', () => {
  const checks = result.scenarios.filter(({ project }) => project === 'correct').flatMap((run) => run.checks);
  expect(checks.filter(({ verdict }) => verdict === 'fail')).toEqual([]);
  const held = checks.filter(({ verdict }) => verdict === 'pass').map(({ rule }) => rule?.name);
  expect(held).toContain('clean-shutdown');
});

test.each([
  ['no-timers', 'silent', 'no-timer', 'call close()'],
  ['waits', 'silent', 'graceful-close', 'without waiting for the close event'],
  ['no-owner', 'server-restart', 'no-further-attempt', 'its owner'],
])('%s fails %s, with its own line and advice for a browser', (project, name, rule, advice) => {
  const id = findScenarioId(project, name);
  const { level, diagnosis, location } = result.failures.find(({ scenario }) => scenario === id);
  expect([level, diagnosis.rule, location.file]).toEqual(['fail', rule, 'subject.mjs']);
  expect(diagnosis.fix).toContain(advice);
  expect(diagnosis.fix).not.toMatch(/destroy|terminate|Node\.js/);
});

test('a page that reconnects in the close event of its own close() fails', () => {
  const { checks } = result.scenarios.find(({ project }) => project === 'keeps-handlers');
  expect(checks.find(({ rule }) => rule?.name === 'stays-closed').verdict).toBe('fail');
});

test.each([
  ['the keepalive of an idle connection', 'no-timers', 'long-silence', '1006 after 450 s'],
  ['a handshake', 'no-timers', 'long-hang', '1006 after 240 s'],
  // The page calls close() after an interval and a timeout.
  ['close()', 'waits', 'long-silence', '1006 after 64 s'],
])('%s has the time limit of Chromium', (_, project, name, line) => {
  expect(readClientLog(cwd, `${findScenarioId(project, name)}.1`)).toContain(line);
});

test('a page that never connects is told its uncaught error', async () => {
  const system = ['--system', './subject.mjs:throwsAtStart=true'];
  const flags = ['--simulate', ...SINGLE_JOB_FLAGS, ...JSON_REPORTER_ONLY_FLAGS];
  const { exitCode, stderr } = await flatline(['run', 'idle', ...system, ...flags], { cwd });
  expect(exitCode).toBe(64);
  expect(stderr).toMatch(/uncaught error: subject\.mjs:\d+:\d+: no token/);
});
