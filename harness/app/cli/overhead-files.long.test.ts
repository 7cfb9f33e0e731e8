/** Tests thresholds on traffic, and the overhead files that a run writes. */
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'csv-parse/sync';
import { describe, expect, test } from 'vitest';
import type { MeasuredOverhead } from '../../base/measured.ts';
import { pickReproducibleFields } from '../../base/result/reproducible.ts';
import { flatline, readLatestResult, spawnFlatline } from '../../dev/testing/cli.ts';
import { keepOverheadMeasurement } from '../../dev/testing/overhead.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';

keepOverheadMeasurement();

const FIXED = ['-d', 'fixed:timeout=500ms'];

function project(more: object = {}): string {
  const cwd = createTestFolder();
  const scenario = { duration: '20s', trials: 2, faults: [{ fault: 'crash', node: 'n1' }], ...more };
  writeFileSync(join(cwd, 'own.yaml'), JSON.stringify(scenario));
  return cwd;
}

const RUN = ['run', './own.yaml', '--simulate', '-o', 'out', '--reporter', 'terminal,json,csv'];
const simulate = (cwd: string, flags: readonly string[]) => flatline([...RUN, ...flags], { cwd });
const fileIn = (cwd: string, name: string, folder = 'out/latest'): string =>
  readFileSync(join(cwd, folder, name), 'utf8');
const measuredIn = (cwd: string): MeasuredOverhead['detectors'] =>
  JSON.parse(fileIn(cwd, 'overhead.json')).detectors;
const linesIn = (cwd: string): Record<string, string>[] =>
  parse(fileIn(cwd, 'overhead.csv'), { columns: true });

describe('a threshold on bytes on the wire', () => {
  // Ten heartbeats per second put 4.96 kB/s on the wire.
  const thresholds = { wire_bytes_sent: '< 6kB/s' };

  test.for([
    ['passes the healthy scenario', {}, 'pass', 4960],
    ['fails ten times the rate', { interval: '10ms' }, 'fail', 49_600],
    ['fails ten times the size', { bytes: 640 }, 'fail', 10_720],
    [
      'passes that size on a persistent connection at half the rate',
      { bytes: 640, transport: 'stream', interval: '200ms' },
      'pass',
      3720,
    ],
  ] as const)('%s', async ([, heartbeat, verdict, bytesPerSecond]) => {
    const cwd = project({ heartbeat, thresholds });
    const { exitCode } = await simulate(cwd, FIXED);
    const [check] = readLatestResult(cwd).scenarios[0]!.checks;
    expect([exitCode, check!.verdict]).toEqual([verdict === 'pass' ? 0 : 1, verdict]);
    expect(check!.measured!.value! / bytesPerSecond).toBeCloseTo(1, 1);
  });

  test('judges each pattern by what its nodes send', async () => {
    const cwd = project({ thresholds: { wire_bytes_sent: '< 30kB/s' } });
    await simulate(cwd, [...FIXED, '-p', 'push:interval=100ms|10ms']);
    const { checks, rows } = readLatestResult(cwd).scenarios[0]!;
    expect(checks.map(({ verdict }) => verdict)).toEqual(['pass', 'fail']);
    const { per, messages, wireBytes } = rows[0]!.figures.traffic!;
    expect([per, Math.round(wireBytes / messages)]).toEqual(['node', 496]);
  });
});

test('all-to-all has the same traffic per link as a star, and more per node', async () => {
  const cwd = project({ topology: { shape: 'all-to-all', nodes: 4 } });
  await simulate(cwd, FIXED);
  const { figures, metrics } = readLatestResult(cwd).scenarios[0]!.rows[0]!;
  expect(figures.traffic!.wireBytes / 4960).toBeCloseTo(1, 1);
  expect(metrics['wire_bytes_sent']!.value! / figures.traffic!.wireBytes).toBeCloseTo(3, 6);
});

test('overhead.csv has a line for each interval and configuration, with cluster totals', async () => {
  const cwd = project();
  await simulate(cwd, [...FIXED, 'phi', '--interval', '100ms|250ms']);
  const lines = linesIn(cwd);
  expect(
    lines.map((line) => [line['interval_ms'], line['detector'], Math.round(Number(line['messages_per_s']))]),
  ).toEqual([
    ['100', 'fixed', 10],
    ['100', 'phi', 10],
    ['250', 'fixed', 4],
    ['250', 'phi', 4],
  ]);
  const cell = (name: string): number => Number(lines[1]![name]);
  expect(cell('wire_B_per_s') / cell('messages_per_s')).toBeCloseTo(496, 6);
  expect(cell('star_100_wire_B_per_s') / cell('wire_B_per_s')).toBeCloseTo(99, 6);
  expect(cell('all_to_all_100_messages_per_s') / cell('messages_per_s')).toBeCloseTo(9900, 6);
  const { cpuPerHeartbeat, memoryPerPeer } = measuredIn(cwd)[1]!;
  expect(cell('cpu_per_heartbeat_ns')).toBe(cpuPerHeartbeat!.value);
  expect(cell('memory_per_peer_B')).toBe(memoryPerPeer!.value);
  expect(memoryPerPeer!.value).toBeGreaterThan(8000);
});

test('what was not measured is empty in overhead.csv, with its reason', async () => {
  const cwd = project();
  await simulate(cwd, ['-p', 'swim']);
  expect(linesIn(cwd)).toMatchObject([
    {
      traffic_per: 'node',
      star_100_wire_B_per_s: '',
      cpu_per_heartbeat_ns: '',
      memory_per_peer_B: '',
      not_measured: 'this protocol does not use a detector',
    },
  ]);
});

test('measuring changes neither the result, nor metrics.csv, nor what --json prints', async () => {
  // This detector would reveal any interference from the overhead measurement. Its deadlines depend on how
  // many instances were created before, and it prints once there are more instances than a run needs.
  const detector = `import { defineDetector } from 'flatline';
    let instances = 0;
    export default defineDetector({
      params: {},
      create() {
        if (++instances === 100) console.log('many instances');
        const timeout = 300 + instances;
        return { heartbeat: (at) => at + timeout };
      },
    });`;
  const cwd = project();
  writeFileSync(join(cwd, 'counting.mjs'), detector);
  const outputs = [];
  for (let i = 0; i < 2; i++) {
    rmSync(join(cwd, 'out'), { recursive: true, force: true });
    const args = [...RUN, '-d', 'phi', './counting.mjs', '--jobs', '1', '--name', 'same', '--json'];
    const { stdout } = await spawnFlatline(args, { cwd });
    expect(measuredIn(cwd).map(({ cpuPerHeartbeat }) => cpuPerHeartbeat!.value! > 0)).toEqual([true, true]);
    const results = [JSON.parse(stdout), readLatestResult(cwd)].map((result) =>
      JSON.stringify(pickReproducibleFields(result)),
    );
    outputs.push([...results, fileIn(cwd, 'metrics.csv')]);
  }
  expect(outputs[1]).toEqual(outputs[0]);
});

describe('flatline report', () => {
  const again = (cwd: string) =>
    flatline(['report', 'out/latest', '-o', 'again', '--reporter', 'csv'], { cwd });

  test('shows the stored measurements again', async () => {
    const cwd = project();
    await simulate(cwd, FIXED);
    expect((await again(cwd)).exitCode).toBe(0);
    expect(fileIn(cwd, 'overhead.csv', 'again')).toBe(fileIn(cwd, 'overhead.csv'));
  });

  test.for([
    ['is cut off', (text: string) => text.slice(0, 40), true],
    ['has a wrong field', (text: string) => text.replace('"label"', '"name"'), true],
    [
      'belongs to another run',
      (text: string) => JSON.stringify({ ...JSON.parse(text), run: 'other' }),
      false,
    ],
  ] as const)('goes on without an overhead.json that %s', async ([, change, warns]) => {
    const cwd = project();
    await simulate(cwd, FIXED);
    writeFileSync(join(cwd, 'out/latest/overhead.json'), change(fileIn(cwd, 'overhead.json')));
    const { exitCode, stderr } = await again(cwd);
    expect([exitCode, stderr.includes('overhead.json')]).toEqual([0, warns]);
    expect(['metrics.csv', 'overhead.csv'].map((name) => existsSync(join(cwd, 'again', name)))).toEqual([
      true,
      false,
    ]);
  });
});

test('shards leave the measurement to the merged run', async () => {
  const cwd = project();
  for (const index of [1, 2]) {
    await flatline(
      ['run', './own.yaml', '--simulate', ...FIXED, '--shard', `${index}/2`, '-o', `shard-${index}`],
      { cwd },
    );
    expect(fileIn(cwd, 'overhead.json', `shard-${index}/latest`)).toContain('a single shard');
  }
  await flatline(['merge', 'shard-1', 'shard-2', '-o', 'out'], { cwd });
  expect(measuredIn(cwd)[0]!.cpuPerHeartbeat!.value).toBeGreaterThan(0);
});

test('overhead.csv has the traffic of the report, beside that of the run’s own transport', async () => {
  const cwd = project();
  const { stdout } = await simulate(cwd, FIXED);
  const [{ traffic_B_per_s: traffic, traffic_basis: basis, wire_B_per_s: wire }] = linesIn(cwd);
  expect(stdout).toContain(`${Math.round(traffic)} B/s ${basis}`);
  expect([basis, wire / traffic]).toEqual(['over UDP', expect.closeTo(496 / 92)]);
});
