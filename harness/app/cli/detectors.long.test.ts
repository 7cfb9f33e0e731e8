import { readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { packageRoot } from '../../base/util/host.ts';
import { faults } from '../../catalogue/faults/index.ts';
import { flatline } from '../../dev/testing/cli.ts';
import { FAULT_TEST_CASES } from '../../dev/testing/clusters.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';

const broken = join(packageRoot(), 'harness', 'dev', 'testing', 'broken');

describe('detectors check', () => {
  test('counts the rules that hold in one line, and passes a detector with a warning', async () => {
    const { exitCode, stdout } = await flatline([
      'detectors',
      'check',
      'fixed:timeout=3s',
      'akka:pause=100ms',
      '--interval',
      '1s',
    ]);
    expect(stdout).toMatch(
      /✓ akka pause=100ms: (\d+) of \1 rules hold\n {2}! .*after a burst.*\n2 of 2 detectors follow the contract/s,
    );
    expect(exitCode).toBe(0);
  });

  test.each([
    ['timer.ts', /setTimeout\(\).*timer\.ts:\d+:\d+/],
    ['shared.ts', /✗ shares no state/],
    ['falling.ts', /✗/],
    ['outage.ts', /✗.*outage/],
  ])('finds what is wrong with %s, and how to fix it', async (file, words) => {
    const { exitCode, stdout } = await flatline(['detectors', 'check', join(broken, file)]);
    expect(exitCode).toBe(1);
    expect(stdout).toMatch(words);
    expect(stdout).toMatch(/fix: /);
  });

  test('a detector that gets slower with every heartbeat gets its verdict soon', async () => {
    const start = process.cpuUsage();
    const { exitCode, stdout } = await flatline(['detectors', 'check', join(broken, 'slower.ts')]);
    expect(exitCode).toBe(1);
    expect(stdout).toMatch(/time per heartbeat keeps growing.*\n.*fix: /);
    // The check takes three seconds on an idle machine. The limit is generous, because CPU time grows on a
    // busy machine too.
    expect(process.cpuUsage(start).user / 1e6).toBeLessThan(30);
  });

  test('names the intervals that do not fit, and fails only at one that is given', async () => {
    const args = ['detectors', 'check', 'fixed:timeout=5s', '--allow-unbounded-memory', '--json'];
    const { exitCode, stdout } = await flatline(args);
    const unfit = JSON.parse(stdout)[0].clauses.flatMap(({ unfitIntervals = [] }) => unfitIntervals);
    expect([exitCode, unfit]).toEqual([0, [30_000]]);
    expect((await flatline([...args, '--interval', '30s'])).exitCode).toBe(1);
  });

  test('rejects an unknown detector', async () => {
    const { exitCode, stderr } = await flatline(['detectors', 'check', 'hpi']);
    expect(exitCode).toBe(64);
    expect(stderr).toMatch(/did you mean "phi"/);
  });
});

describe('detectors new', () => {
  test('creates a detector and its test, and never overwrites them', async () => {
    const cwd = createTestFolder();
    const made = await flatline(['detectors', 'new', 'three-gaps'], { cwd });
    expect(made.exitCode).toBe(0);
    expect(readdirSync(cwd)).toEqual(['three-gaps.test.ts', 'three-gaps.ts']);
    const again = await flatline(['detectors', 'new', 'three-gaps'], { cwd });
    expect(again.exitCode).toBe(64);
    expect(again.stderr).toMatch(/\[file-exists\]/);
  });

  test.each(['Phi', 'a b', '../up', 'phi'])('rejects the name "%s"', async (name) => {
    expect((await flatline(['detectors', 'new', name], { cwd: createTestFolder() })).exitCode).toBe(64);
  });
});

describe('explain', () => {
  test('every built-in fault, with a valid entry for a scenario', async () => {
    const cwd = createTestFolder();
    const entries: string[] = [];
    for (const name of Object.keys(faults)) {
      const { stdout } = await flatline(['explain', name, '--json'], { cwd });
      const { example, affects } = JSON.parse(stdout) as { example: string; affects: string };
      expect(affects).toMatch(/node|from|host/);
      entries.push(example);
    }
    expect(entries).toContain('- { fault: loss, rate: 5%, at: 5s, for: 10s }');
    // Give each fault its own phase, because some faults cannot be active together.
    const phases = entries.map((entry, i) => `  - { name: p${i}, for: 20s, faults: [${entry.slice(2)}] }\n`);
    // Skip the faults that need a persistent connection or a real system.
    const names = Object.keys(faults);
    const oneshot = phases.filter((_, i) => names[i] !== 'bandwidth' && names[i] in FAULT_TEST_CASES);
    writeFileSync(join(cwd, 'all.yaml'), `phases:\n${oneshot.join('')}`);
    const { exitCode, stderr } = await flatline(['validate', './all.yaml', '--simulate'], { cwd });
    expect([exitCode, stderr]).toEqual([0, '']);
  });

  test('a detector: rule, formula, parameters, source, and deadlines', async () => {
    const { stdout } = await flatline(['explain', 'chen:alpha=50ms']);
    expect(stdout).toMatch(/suspect when a heartbeat is `alpha` later than expected/);
    expect(stdout).toMatch(/τ = EA/);
    expect(stdout).toMatch(/alpha +50ms +Safety margin/);
    expect(stdout).toMatch(/10 +1000 ms +100 ms +1150 ms +150ms/);
  });

  test('a system: its settings, the silence that it tolerates, and its source', async () => {
    const { stdout } = await flatline(['explain', 'system:cassandra']);
    expect(stdout).toMatch(
      /tolerated pause 16\.5s, mean detection 18\.9s, worst 21\.8s, tolerated round trip any\.[\s\S]*heartbeat every 1s ±90%, stream.*\n.*from the last arrival; the sender never waits/,
    );
    expect(stdout).toMatch(/phi_convict_threshold +8 +Suspicion level/);
    expect(stdout).toMatch(/cassandra\.yaml[\s\S]*FailureDetector\.java/);
    const changed = await flatline(['explain', 'kafka:broker:broker.session.timeout.ms=12000', '--json']);
    expect(JSON.parse(changed.stdout)).toMatchObject({
      name: 'kafka:broker',
      interval: 2000,
      silence: 13_500,
    });
  });

  test('a metric: its unit, its figures in results, and how to limit it', async () => {
    const { stdout } = await flatline(['explain', 'detection_time', '--json']);
    expect(JSON.parse(stdout)).toMatchObject({
      name: 'detection_time',
      unit: 'ms',
      better: 'lower',
      figures: ['detection_time_p50', 'detection_time_p90', 'detection_time_p99', 'detection_time_mean'],
      threshold: 'detection_time: "p(99) < 1s"',
    });
    expect((await flatline(['explain', 'missed'])).stdout).toMatch(/threshold +missed: "<= 0"/);
  });

  test.for([
    ['bytes_per_node', 'bytes_sent'],
    ['messages_per_node', 'messages_sent'],
  ])('%s, which thresholds accept, is the metric %s', async ([alias, name]) => {
    const { stdout } = await flatline(['explain', alias!, '--json']);
    expect(JSON.parse(stdout)).toMatchObject({ kind: 'metric', name });
  });

  test('suggests the nearest system', async () => {
    const { exitCode, stderr } = await flatline(['explain', 'system:casandra']);
    expect([exitCode, stderr]).toEqual([64, expect.stringMatching(/did you mean "cassandra"/)]);
  });
});
