/** Tests what `explain` and `tune` say about the time in which `flatline watch` itself was paused. */
import { expect, test } from 'vitest';
import { flatline } from '../../dev/testing/cli.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';
import { type SimulatedWatchOptions, writeSimulatedWatchFolder } from '../../dev/testing/watched.ts';
import { explainTrace } from '../api/explain.ts';

/** db2 sends at 0.5 s, 1.5 s and so on. Its heartbeats are lost from 60 s on, for `lostFor` ms. */
function writeWatch(lostFor: number, pauses: SimulatedWatchOptions['pauses'] = []): string {
  const folder = createTestFolder();
  writeSimulatedWatchFolder(folder, {
    startedAt: Date.UTC(2026, 0, 1),
    length: 300_000,
    peers: ['db1', 'db2'],
    outages: [{ peer: 'db2', at: 60_000, length: lostFor }],
    pauses,
  });
  return folder;
}

const DETECTOR = 'fixed:timeout=3s';
const explain = (recording: string) => explainTrace([recording], { recording, detector: DETECTOR });

test('the remedy covers a silence that went on while the watch was paused', async () => {
  const folder = writeWatch(8000, [{ at: 62_000, length: 4000 }]);
  const { incident, watchPauses, remedy, outcomes } = await explain(folder);
  expect(incident!.silence).toBeCloseTo(5000, -2);
  expect(watchPauses!.total).toBe(4000);
  expect(watchPauses!.wholeGap).toBeCloseTo(9000, -2);
  expect(remedy!.wait).toBeGreaterThan(9000);
  expect(outcomes.map(({ falsePositives }) => falsePositives)).toEqual(
    outcomes.map(({ wait }) => (wait < 9000 ? 1 : 0)),
  );
  const { stdout } = await flatline(['explain', folder, '-d', DETECTOR]);
  expect(stdout.replaceAll('\n', ' ')).toMatch(/paused for 4\.00 s .* db2 was silent for 9\.0\d s/);
});

test('a pause after which heartbeats were waiting does not lengthen the remedy', async () => {
  const paused = await explain(writeWatch(4000, [{ at: 64_000, length: 30_000 }]));
  const unpaused = await explain(writeWatch(4000));
  expect(paused.watchPauses!.total).toBe(30_000);
  expect(unpaused.watchPauses).toBeUndefined();
  expect(paused.remedy!.name).toBe(unpaused.remedy!.name);
});

test.each([
  ['curves', ['-d', 'fixed', '--points', '2']],
  ['a target', ['-d', 'fixed', '--points', '2', '--target', 'false_positive_rate < 100/h']],
  ['a system', ['--system', 'akka']],
])('tune says what it subtracted, for %s', async (_, flags) => {
  const folder = writeWatch(8000, [{ at: 62_000, length: 4000 }]);
  const { stdout, stderr } = await flatline(['tune', folder, '--jobs', '1', ...flags], {
    cwd: createTestFolder(),
  });
  expect(stdout.replace(/\s+/g, ' '), stderr).toContain('The watch itself was paused for 4s in total');
});
