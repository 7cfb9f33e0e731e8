/** Checks that fixed seeds give fixed results. A commit that changes these numbers must explain why. */
import { expect, test } from 'vitest';
import type { Result } from '../base/result.ts';
import type { CurveResult } from '../judge/tuning/result.ts';
import { flatline } from './testing/cli.ts';
import { createTestFolder } from './testing/projects.ts';

const DETECTORS = ['-d', 'fixed:timeout=300ms', 'chen:alpha=200ms', 'phi:threshold=8'];

test('simulated runs', async () => {
  const scenarios = ['crash', 'lossy-link', 'gc-pause', 'crash-after-heal'];
  const { stdout } = await flatline(
    ['run', ...scenarios, '--simulate', '--trials', '1', '--seed', '42', ...DETECTORS, '--json'],
    {
      cwd: createTestFolder(),
    },
  );
  const { scenarios: results } = JSON.parse(stdout) as Result;
  const figures = results.flatMap(({ name, rows }) =>
    rows.map(({ label, metrics }) => {
      const [detection, falsePositives, accuracy] = [
        'detection_time_p50',
        'false_positives',
        'query_accuracy',
      ].map((id) => metrics[id]!.value);
      return `${name} ${label}: ${detection?.toFixed(3)} ms, ${falsePositives}, ${accuracy?.toFixed(9)}`;
    }),
  );
  expect(figures).toMatchInlineSnapshot(`
    [
      "crash fixed timeout=300ms: 250.532 ms, 0, 1.000000000",
      "crash chen alpha=200ms: 250.484 ms, 0, 1.000000000",
      "crash phi threshold=8: 53.805 ms, 0, 1.000000000",
      "lossy-link fixed timeout=300ms: 249.273 ms, 13, 0.999012629",
      "lossy-link chen alpha=200ms: 249.111 ms, 13, 0.999010515",
      "lossy-link phi threshold=8: 264.993 ms, 28, 0.991182814",
      "gc-pause fixed timeout=300ms: 244.056 ms, 18, 0.937022294",
      "gc-pause chen alpha=200ms: 243.861 ms, 18, 0.937243253",
      "gc-pause phi threshold=8: 382.809 ms, 17, 0.953323191",
      "crash-after-heal fixed timeout=300ms: 240.178 ms, 0, 1.000000000",
      "crash-after-heal chen alpha=200ms: 240.178 ms, 0, 1.000000000",
      "crash-after-heal phi threshold=8: 91.622 ms, 0, 1.000000000",
    ]
  `);
});

test('a trade-off curve', async () => {
  const cwd = createTestFolder();
  const network = ['--delay', 'lognormal:median=20ms,sigma=0.5', '--loss', '1%', '--count', '50000'];
  await flatline(['trace', 'generate', ...network, '--seed', '3', '-o', 'a.fltrace'], { cwd });
  const { stdout } = await flatline(
    ['tune', 'a.fltrace', '-d', 'phi:window=100', '--points', '4', '--warmup', '1000', '--json'],
    {
      cwd,
    },
  );
  const { traces } = JSON.parse(stdout) as CurveResult;
  const points = traces[0]!.curves[0]!.points.map(
    ({ spec, detection, falsePositives, accuracy }) =>
      `${spec}: p99 ${detection.p99!.toFixed(6)} ms, ${falsePositives}, ${accuracy!.toFixed(9)}`,
  );
  expect(points).toMatchInlineSnapshot(`
    [
      "phi:threshold=0.5,window=100,minStd=0ms: p99 149.618222 ms, 11852, 0.965064545",
      "phi:threshold=1,window=100,minStd=0ms: p99 166.224811 ms, 3520, 0.985650434",
      "phi:threshold=1.59,window=100,minStd=0ms: p99 180.526621 ms, 1511, 0.991382093",
      "phi:threshold=2,window=100,minStd=0ms: p99 188.850276 ms, 1038, 0.993128375",
      "phi:threshold=3,window=100,minStd=0ms: p99 206.114215 ms, 675, 0.995499258",
      "phi:threshold=4,window=100,minStd=0ms: p99 220.705506 ms, 534, 0.996932042",
      "phi:threshold=5,window=100,minStd=0ms: p99 233.596129 ms, 420, 0.997907907",
      "phi:threshold=5.04,window=100,minStd=0ms: p99 234.085495 ms, 416, 0.997939659",
      "phi:threshold=6,window=100,minStd=0ms: p99 245.324178 ms, 336, 0.998576395",
      "phi:threshold=8,window=100,minStd=0ms: p99 266.255875 ms, 190, 0.999360249",
      "phi:threshold=10,window=100,minStd=0ms: p99 284.812875 ms, 99, 0.999717732",
      "phi:threshold=12,window=100,minStd=0ms: p99 301.676825 ms, 53, 0.999876653",
      "phi:threshold=16,window=100,minStd=0ms: p99 331.800933 ms, 11, 0.999974542",
    ]
  `);
});
