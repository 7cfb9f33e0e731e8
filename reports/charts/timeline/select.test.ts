import { expect, test } from 'vitest';
import { SAMPLE_RUN_RESULT } from '../../../harness/dev/testing/results.ts';
import { compileVegaLite } from '../compile.ts';
import { buildTimelineChart } from './chart.ts';
import { layOutMainTimeline } from './select.ts';

test('a scenario without timelines is drawn from its links', () => {
  const [scenario] = SAMPLE_RUN_RESULT.scenarios;
  const layout = layOutMainTimeline({ ...scenario, warmup: 2000 });
  expect(layout.marks.map(({ kind, from, until }) => [kind, from, until])).toEqual([
    ['observer', 2, 2.3],
    ['state', 7, 10],
    ['mistake', 2, 2.1],
    ['detection', 7.3, 10],
    ['warmup', -2, 0],
  ]);
  expect(compileVegaLite(buildTimelineChart(layout, 860, 'figure')).marks.length).toBeGreaterThan(4);
});
