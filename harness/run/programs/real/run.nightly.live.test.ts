/** Tests whole runs with real systems: a small system that starts quickly, and Redis Sentinel. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { findTippingPoints } from '../../../app/api/cliff.ts';
import redisSentinel from '../../../catalogue/systems/redis-sentinel.ts';
import { spawnFlatline } from '../../../dev/testing/cli.ts';
import { countPreciselyTimedCrashes } from '../../../dev/testing/fault-checks.ts';
import { installProgramsForTest } from '../../../dev/testing/installed-programs.ts';
import { createTestFolder, writeTestFiles } from '../../../dev/testing/projects.ts';
import { mountSmallDisk } from '../../../dev/testing/small-disk.ts';
import { listRecordedSuspicions, readRealSystemTrials } from '../../../dev/testing/suspicions.ts';
import { run } from '../../../index.ts';
import { listRequiredPrograms } from './install.ts';
import { checkSandboxSupport } from './sandbox-problem.ts';

const small = fileURLToPath(new URL('../../../dev/testing/real-system/system.ts', import.meta.url));
const sentinel = fileURLToPath(new URL('../../../dev/testing/real-system/sentinel.ts', import.meta.url));
const problem = await checkSandboxSupport();

describe.skipIf(problem)(`a small product${problem ? `: ${problem.message}` : ''}`, () => {
  test('a full disk ends the run', async ({ skip }) => {
    const cwd = createTestFolder();
    const disk = join(cwd, 'out');
    await mountSmallDisk(disk, '64k', skip);
    const faults = [{ fault: 'crash', node: 'senders', at: '1s', every: '4s', for: '2s' }];
    writeTestFiles(cwd, { 'long.yaml': { warmup: '500ms', duration: '60s', faults } });
    const full = await spawnFlatline(['run', 'long.yaml', '-o', 'out', '--system', small], { cwd });
    expect(full.stderr).toMatch(/error: the disk is full/);
    expect(full.exitCode).toBe(69);
  });

  test('survives a pause shorter than its timeout, and no longer one', async () => {
    const out = createTestFolder();
    const [product, model] = await findTippingPoints({
      what: 'pause',
      system: small,
      step: 100,
      upTo: 800,
      interval: 100,
      trials: 1,
      trying: () => undefined,
      out,
    });
    // A pause of 400 ms and the time since the last heartbeat exceed the timeout.
    expect(model).toMatchObject({ survived: 300, tipped: { length: 400 } });
    // A busy machine can lengthen a real pause, so the expected result is derived from the suspicions that
    // the nodes logged.
    const trials = readdirSync(join(out, 'runs')).flatMap((id) =>
      readRealSystemTrials(join(out, 'runs', id)),
    );
    const suspicionsByPause = new Map(
      trials.map((trial) => {
        const [pause] = trial.plan.faultEvents;
        return [pause ? Math.round(pause.until - pause.from) : 0, listRecordedSuspicions(trial).length];
      }),
    );
    // A busy machine may lengthen one pause, but only a bug in the harness lengthens all of them.
    const overruns = trials.flatMap(({ faultRecords, plan }) =>
      faultRecords.map(({ ended, faultEvent }) => ended[0] - plan.faultEvents[faultEvent]!.until),
    );
    expect(Math.abs(Math.min(...overruns))).toBeLessThan(50);
    const { survived, tipped } = product!;
    expect(suspicionsByPause.get(800)).toBeGreaterThan(0);
    expect(tipped!.falsePositives).toBeGreaterThan(0);
    expect(tipped!.falsePositives).toBe(suspicionsByPause.get(tipped!.length));
    if (tipped!.length === 0) expect(survived).toBe(0);
    else expect([survived, suspicionsByPause.get(survived)]).toEqual([tipped!.length - 100, 0]);
  });
});

const missing =
  problem?.message ?? (await installProgramsForTest(listRequiredPrograms(redisSentinel))).skipReason;

test.skipIf(missing)(
  `Redis Sentinel replaces a master that crashed${missing ? `: ${missing}` : ''}`,
  async () => {
    const { json, folder } = await run({
      system: `${sentinel}:down-after-milliseconds=1000`,
      trials: 4,
      jobs: 4,
      out: createTestFolder(),
      reporters: [],
      scenario: {
        warmup: '1s',
        // The trial ends while the restarted Sentinel may still name the old master, which is empty.
        duration: '13.1s',
        stretch: false,
        faults: [{ fault: 'crash', node: 'senders', at: '1s', for: '12s', exact: true }],
      },
    });
    const { figures, failovers, metrics } = json.scenarios[0]!.rows[0]!;
    const crashes = countPreciselyTimedCrashes(readRealSystemTrials(folder!));
    expect(figures).toMatchObject({ crashes, unnoticed: 0, writes: { faults: 4 } });
    expect(Math.max(...failovers!.map(({ noticed }) => noticed!))).toBeGreaterThan(900);
    expect(failovers!.map(({ node, outage }) => [node, outage!.end])).toEqual(
      Array(4).fill(['n1', 'took over']),
    );
    const replaced = failovers!.map(({ outage }) => outage!);
    for (const { time } of replaced) expect(time).toBeGreaterThan(900);
    // A replica takes over long before the master is back, and has all acknowledged writes.
    expect(replaced.some(({ time }) => time < 11_000)).toBe(true);
    expect(replaced.map(({ forgotten }) => forgotten)).toEqual([0, 0, 0, 0]);
    expect(figures.writes!.lost).toBe(0);
    // No client can write before the Sentinels' timeout, and the metric is the lower of the middle values.
    const downtimes = failovers!.map(({ downtime }) => downtime!.time).sort((a, b) => a - b);
    expect(downtimes[0]).toBeGreaterThan(900);
    expect(metrics['write_downtime_p50']!.value).toBeCloseTo(downtimes[1]!, 2);
    expect(figures.writes!.anyClient).toMatchObject({ faults: 4, early: 0, duringOutage: 0 });
  },
);

test.skipIf(missing)(
  `a deposed Redis master loses the writes that it goes on acknowledging${missing ? `: ${missing}` : ''}`,
  async () => {
    const { json } = await run({
      system: `${sentinel}:down-after-milliseconds=1000`,
      out: createTestFolder(),
      reporters: [],
      scenario: {
        warmup: '1s',
        duration: '12s',
        stretch: false,
        faults: [{ fault: 'partition', from: 'leader', to: 'all', at: '1s' }],
      },
    });
    const { figures, failovers } = json.scenarios[0]!.rows[0]!;
    expect(failovers).toMatchObject([{ node: 'n1', wasLeader: true, leader: expect.anything() }]);
    // The client stays with n1 for the 11 s of the partition.
    expect(failovers![0]!.outage!.forgotten).toBeGreaterThan(9000);
    expect(figures.writes!.lost).toBeGreaterThan(0);
  },
);

test.skipIf(missing)(`pace slows the client's writes${missing ? `: ${missing}` : ''}`, async () => {
  const { json } = await run({
    system: sentinel,
    pace: '80ms',
    reporters: [],
    scenario: { warmup: '1s', duration: '3s' },
  });
  // The client starts 100 ms before the 4 s trial, which gives over 200 writes at the default pace. A busy
  // machine can only skip writes.
  const { n: acknowledged } = json.scenarios[0]!.rows[0]!.metrics['writes_lost']!;
  expect(acknowledged).toBeGreaterThan(25);
  expect(acknowledged).toBeLessThanOrEqual(4100 / 80 + 1);
  // `compare` refuses two results unless all hashes of their content are equal.
  expect(json.scenarios[0]!.content).toHaveProperty('pace');
});
