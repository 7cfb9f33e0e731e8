/** What `run` and `compare` say about partitions that must be detected, and about phases. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { flatline, SINGLE_JOB_FLAGS } from '../../dev/testing/cli.ts';
import { createTestFolder, writeTestFiles } from '../../dev/testing/projects.ts';

const PARTITION = { fault: 'partition', from: 'n1', to: 'n2', at: '10s', for: '30s' };
const MESH = {
  topology: { shape: 'all-to-all', nodes: 3 },
  truth: { partitioned: 'suspect' },
  duration: '2m',
  trials: 12,
  faults: [PARTITION],
};

function createProject(scenario) {
  const cwd = createTestFolder();
  writeTestFiles(cwd, { 'test.yaml': JSON.stringify({ heartbeat: { interval: '1s' }, ...scenario }) });
  const run = async (timeout) => {
    const args = `run test.yaml --simulate -d fixed:timeout=${timeout} --name t${timeout} --reporter terminal,json,csv --verbose`;
    const { stdout } = await flatline([...args.split(' '), ...SINGLE_JOB_FLAGS], { cwd });
    return stdout.replace(/\s+/g, ' ');
  };
  const listWorse = async (a, b) => {
    const { stdout } = await flatline(['compare', `t${a}`, `t${b}`, '--json'], { cwd });
    const { comparisons } = JSON.parse(stdout).scenarios[0].rows[0];
    return comparisons.filter(({ verdict }) => verdict === 'worse').map(({ metric }) => metric);
  };
  return { cwd, run, listWorse };
}

test('without crashes, partitions give the detection times, and slower detection is a regression', async () => {
  const { run, listWorse } = createProject(MESH);
  const fast = await run('5s');
  expect(fast).toMatch(/detected all 12 partitions \(p50 4\.\d+ s/);
  expect(fast).toContain('partition between n1 and n2 (both ways)');
  expect(await run('60s')).toContain('Each partition ended before any configuration’s deadline');
  await run('8s');
  expect(await listWorse('5s', '60s')).toEqual(['unreachable_time_p50', 'undetected_partitions']);
  expect(await listWorse('5s', '8s')).toEqual(['unreachable_time_p50']);
  expect([await listWorse('5s', '5s'), await listWorse('60s', '5s')]).toEqual([[], []]);
});

test('a partition that must be tolerated is not compared', async () => {
  const { run, listWorse } = createProject({ ...MESH, truth: { partitioned: 'trust' } });
  for (const timeout of ['5s', '60s']) await run(timeout);
  expect(await listWorse('5s', '60s')).toEqual([]);
});

test('beside crashes, partitions have their own table', async () => {
  const { run } = createProject({
    ...MESH,
    faults: [
      { ...PARTITION, ways: 'one' },
      { fault: 'crash', node: 'n3', at: '90s' },
    ],
  });
  const text = await run('5s');
  expect(text).toContain('partition from n1 to n2 (one way)');
  expect(text).toMatch(/Partition detection .* 4\.\d+ s .* 0 of 12/);
});

function createLossSteps(rates) {
  const phases = rates.map((rate, i) => ({ name: `p${i}`, for: '20m', faults: [{ fault: 'loss', rate }] }));
  return createProject({ phases, trials: 2 });
}

test('the rates of phases are shown only if they differ much', async () => {
  // 3,600 × 0.8 × 0.2² = 115 per hour, and 3,600 × 0.95 × 0.05² = 8.6.
  expect(await createLossSteps(['5%', '20%']).run('2500ms')).toMatch(
    / [\d.]{1,3} \(\S+\) in p0, 1\d\d \(\S+\) in p1/,
  );
  expect(await createLossSteps(['19%', '20%']).run('2500ms')).not.toContain('by phase');
});

test('every run has the same CSV columns', async () => {
  const headers = [];
  for (const { cwd, run } of [createProject(MESH), createLossSteps(['5%'])]) {
    await run('3s');
    headers.push(readFileSync(join(cwd, '.flatline/latest/metrics.csv'), 'utf8').split('\n')[0]);
  }
  expect(headers[0]).toBe(headers[1]);
});

test.each([
  ['no loss', [], '2500ms', /sent no heartbeats\. The effective/],
  [
    'loss right before it',
    [{ fault: 'loss', rate: '99%', from: 'n1', at: '8s', for: '2s' }],
    '4500ms',
    /gap, 2 other heartbeats were lost\. The effective/,
  ],
])('explain names every part of a gap: a pause, and %s', async (_, losses, timeout, words) => {
  const { cwd, run } = createProject({
    duration: '1m',
    faults: [{ fault: 'pause', node: 'n1', at: '10s', for: '3s' }, ...losses],
  });
  await run(timeout);
  const { stdout } = await flatline(['explain', 'latest'], { cwd });
  expect(stdout.replace(/\s+/g, ' ')).toMatch(words);
});
