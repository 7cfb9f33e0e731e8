/** Further runs of connection systems in virtual time, and the long scenarios of their suite. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readLatestRunId } from '../../../dev/testing/cli.ts';
import {
  buildScenario,
  createProject,
  expectHealthyPassesSuite,
  HEARTBEAT,
  simulate,
} from '../../../dev/testing/heartbeat-runs.ts';

test('a healthy heartbeat passes the suite', async () => {
  // The day would take longer than all other scenarios together. The correct styles run it.
  await expectHealthyPassesSuite(['day']);
});

test('the metrics are the same for any number of jobs', async () => {
  const cwd = createProject({});
  const metrics: string[] = [];
  for (const jobs of ['1', '2']) {
    const scenarios = ['jitter', 'silent-sending', 'reset-mid-ping', 'heartbeat-steps'];
    const { exitCode, stderr } = await simulate(
      cwd,
      [...scenarios, '--trials', '2', '--jobs', jobs],
      './heartbeat.mjs:interval=5s,timeout=5s',
    );
    expect(exitCode, stderr).toBe(0);
    const csv = readFileSync(join(cwd, 'out', 'latest', 'metrics.csv'), 'utf8');
    metrics.push(csv.replaceAll(readLatestRunId(cwd, 'out'), ''));
  }
  expect(metrics[1]).toBe(metrics[0]);
});

test('a fixed time limit for connecting does not fail a long timeout', async () => {
  const impatient = HEARTBEAT.replace(
    "  socket.write('hello\\n');",
    "  socket.write('hello\\n');\n  setTimeout(() => isUp || socket.destroy(), 5000);",
  );
  expect(impatient).not.toBe(HEARTBEAT);
  const cwd = createProject({ 'impatient.mjs': impatient });
  const system = './impatient.mjs:interval=30s,timeout=30s';
  const { exitCode, readScenarios } = await simulate(cwd, ['frozen', 'reconnect'], system);
  expect(exitCode).toBe(0);
  const verdicts = readScenarios().map(({ checks }) => [...new Set(checks.map(({ verdict }) => verdict))]);
  expect(verdicts).toEqual([['pass'], ['pass']]);
});

test('a client that never reconnects is reported as such', async () => {
  const { readScenarios } = await simulate(
    createProject({}),
    ['frozen'],
    './heartbeat.mjs:neverReconnects=true',
  );
  const [{ checks, warnings }] = readScenarios();
  expect(warnings.map(({ id }) => id)).not.toContain('untested-readmission');
  expect(checks).toContainEqual(
    expect.objectContaining({
      verdict: 'fail',
      why: expect.stringContaining('had no connection 5 min into'),
    }),
  );
  expect(checks.filter(({ verdict }) => verdict === 'inconclusive')).toEqual([]);
});

test('the server tells 100 clients apart', async () => {
  const cwd = createProject({
    'many.mjs': `${HEARTBEAT}\nexport const clients = 100;`,
    'one-cut.yaml': buildScenario({ fault: 'partition', from: 'client77', to: 'server' }, [
      { suspected: { nodes: 'client77', within: '1.1s' } },
      { trusted: { nodes: ['client1', 'client76', 'client78', 'client100'] } },
    ]),
  });
  const { exitCode, stderr, readScenarios } = await simulate(cwd, ['./one-cut.yaml'], './many.mjs');
  expect(exitCode, stderr).toBe(0);
  expect(readScenarios()[0]!.checks.map(({ verdict }) => verdict)).toEqual(['pass', 'pass', 'pass']);
});

test('each trial has random numbers of its own', async () => {
  const randomDelay = HEARTBEAT.replace(
    '<= options.interval + options.timeout',
    '<= options.interval + options.timeout + EXTRA_DELAY',
  );
  const cwd = createProject({
    'heartbeat.mjs': `const EXTRA_DELAY = 2000 * Math.random();\n${randomDelay}`,
    'host.yaml': {
      warmup: '1s',
      stretch: false,
      trials: 8,
      duration: '8s',
      faults: [{ fault: 'crash', node: 'client', sockets: 'silent', exact: true, for: '6s' }],
    },
  });
  const { readScenarios } = await simulate(cwd, ['./host.yaml']);
  const { crashes, typical, slowest } = readScenarios()[0]!.rows[0]!.figures;
  expect(crashes).toBe(8);
  expect(slowest! - typical!).toBeGreaterThan(200);
});
