import { expect, test } from 'vitest';
import { renderChartToSvg } from '../../../../../reports/charts/draw.ts';
import { buildRecommendationChart, type SettingValuePoint } from './advice.ts';

function choice(
  name: string,
  time: number | null,
  falsePositives: number,
  given: Partial<SettingValuePoint> = {},
): SettingValuePoint {
  return { name, time, falsePositives, missesTargets: false, ...given };
}

const choices = [
  choice('1s', 2600, 3, { mark: 'winner' }),
  choice('2s today', 3600, 0.3, { mark: 'current', missesTargets: true }),
  choice('3s', 4600, 0, { missesTargets: true }),
];

interface Layer {
  readonly data: { readonly values: Record<string, unknown>[] };
  readonly mark: Record<string, unknown>;
}

function layersOf(some: readonly SettingValuePoint[], width?: number): Layer[] {
  const { concat } = buildRecommendationChart(some, '24 hours', width) as unknown as {
    concat: { layer: Layer[] }[];
  };
  return concat[0]!.layer;
}

function dotsOf(some: readonly SettingValuePoint[]): Record<string, unknown>[] {
  return layersOf(some).flatMap(({ mark, data }) => (mark['type'] === 'point' ? data.values : []));
}

function namesOf(some: readonly SettingValuePoint[], width?: number): unknown[] {
  const withoutHalos = layersOf(some, width).filter(({ mark }) => mark['stroke'] === undefined);
  return withoutHalos.flatMap(({ mark }) => (mark['type'] === 'text' ? [mark['text']] : []));
}

test('shows values without false positives below all others, and means below 1 between them', () => {
  const counts = new Map(dotsOf(choices).map(({ name, count }) => [name, count as number]));
  expect(counts.get('1s')).toBe(3);
  expect(counts.get('2s today')).toBeLessThan(1);
  expect(counts.get('3s')).toBeLessThan(counts.get('2s today')!);
});

test('only the advised value is blue, and values that miss the targets are grey', () => {
  const colours = new Map(dotsOf(choices).map(({ name, colour }) => [name, colour]));
  expect(colours.get('1s')).toContain('--best');
  expect(colours.get('2s today')).toContain('--ink');
  expect(colours.get('3s')).toContain('--muted');
});

test('names every value if there is room, and else today’s and the advised one first', () => {
  expect(namesOf(choices)).toEqual(['1s', '2s today', '3s']);
  const many = Array.from({ length: 40 }, (_, i) => choice(`${i}0000`, 2700 + 20 * i, 0));
  const names = namesOf([...many, ...choices], 358);
  expect(names.slice(0, 2)).toEqual(['1s', '2s today']);
  expect(names.length).toBeLessThan(20);
});

test('leaves out values that never notice a crash, and draws all others', async () => {
  expect(dotsOf([...choices, choice('9s', null, 0)])).toHaveLength(3);
  expect(buildRecommendationChart([choice('9s', null, 0)], '24 hours')).toBeUndefined();
  const quiet = choices.map((choice) => ({ ...choice, falsePositives: 0 }));
  for (const some of [choices, quiet, quiet.slice(0, 1)])
    expect(await renderChartToSvg(buildRecommendationChart(some, '24 hours', 358)!)).toMatch(/^<svg/);
});
