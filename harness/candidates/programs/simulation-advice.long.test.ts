import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { FlatlineError } from '../../base/util/errors.ts';
import { systems } from '../../catalogue/systems/index.ts';
import { getDefaultSettingValues } from '../../catalogue/systems/model/define.ts';
import { flatline } from '../../dev/testing/cli.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';
import { type RunOptions, run } from '../../index.ts';

/** etcd sends a heartbeat every 100 ms, and this scenario every 10 ms. */
const scenario = {
  stretch: false,
  heartbeat: { interval: '10ms' },
  duration: '10s',
  faults: [{ fault: 'pause' as const, node: 'n1', at: '2s', for: '750ms' }],
};

const readFix = (options: RunOptions): Promise<string | undefined> =>
  run({ scenario, simulate: true, ...options }).then(
    () => undefined,
    ({ fix }: FlatlineError) => fix,
  );

test('the suggested simulation survives the pauses that the real timeouts survive', async () => {
  const fix = await readFix({ system: 'etcd:heartbeat-interval=50,election-timeout=250|2000' });
  const interval = /--interval (\S+)/.exec(fix!)![1];
  const detectors = [...fix!.matchAll(/-d "(\S+)"/g)].map(([, spec]) => spec!);
  const result = await run({ scenario, simulate: true, trials: 1, interval, detectors });
  expect(detectors.map((detector) => result.candidate(detector).falsePositives)).toEqual([1, 0]);
});

test('omits versions, and suggests one run for each heartbeat interval', async () => {
  expect(await readFix({ system: 'etcd@3.5|3.6:heartbeat-interval=50|100' })).toMatch(
    /: --simulate --interval 50ms -d system:etcd:heartbeat-interval=50ms; --simulate --interval 100ms -d system:etcd$/,
  );
});

test('spells out the values of a settings file', async () => {
  const settings = join(createTestFolder(), 'etcd.yaml');
  writeFileSync(settings, 'heartbeat-interval: 200\nelection-timeout: 3000\n');
  expect(await readFix({ system: 'etcd', settings })).toMatch(
    /--interval 200ms -d "system:etcd:(?=.*heartbeat-interval=200ms)(?=.*election-timeout=3s)/,
  );
});

test('a system that flatline cannot start is simulated at its own interval too', async () => {
  expect(await readFix({ system: 'akka', simulate: false })).toContain(
    '--simulate --interval 1s -d system:akka.',
  );
});

/** Only a long heartbeat interval can make a trial too long. */
const SLOW_SYSTEMS = Object.entries(systems)
  .filter(([, system]) => system.model(getDefaultSettingValues(system)).interval >= 60_000)
  .map(([name]) => name);

test.each(SLOW_SYSTEMS)('the advice for %s can be followed', async (system) => {
  const fix = (await readFix({ system }))!;
  const [, flags, command] = /run its model instead: (.*)|instead: flatline (.*)/.exec(fix)!;
  const args = command ?? `run crash restart-storm --list ${flags}`;
  const { exitCode, stderr } = await flatline(args.split(' '), { cwd: createTestFolder() });
  expect(exitCode, stderr).toBe(0);
});

test('a clock fault leads to the model at its own interval', async () => {
  const args = ['run', 'clock-jump', '--system', 'memberlist', '--list'];
  const { stderr } = await flatline(args, { cwd: createTestFolder() });
  expect(stderr).toContain('--simulate --interval 1s -d system:memberlist');
});
