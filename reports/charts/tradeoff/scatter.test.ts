import { expect, test } from 'vitest';
import { buildPlotFrame } from './frame.ts';
import type { FalsePositiveBudgetView, TradeoffPoint } from './model.ts';
import { buildScatterPlot } from './scatter.ts';

interface Layer {
  readonly name?: string;
  readonly description: string;
  readonly mark: Record<string, unknown>;
  readonly data: { readonly values: Record<string, number | string>[] };
}

function point(name: string, seconds: number | null, rate: number, more = {}): TradeoffPoint {
  const y = rate === 0 ? { value: 0, low: 0, high: 0.25 } : { value: rate, low: rate / 2, high: 2 * rate };
  return { id: name, name, curve: name.split(' ')[0]!, x: { value: seconds }, y, ...more };
}

const FIXED = [point('fixed 200ms', 0.2, 400), point('fixed 400ms', 0.4, 20), point('fixed 800ms', 0.8, 0)];
const VIEW: FalsePositiveBudgetView = { budget: 1, choices: [{ id: 'fixed 800ms' }], highlighted: ['fixed'] };

function layersOf(
  points: readonly TradeoffPoint[],
  views: readonly FalsePositiveBudgetView[] = [VIEW],
  height = 270,
): Layer[] {
  const data = { points, views };
  const frame = buildPlotFrame([data], { width: 630, height }, { x: 'seconds', y: 'number' });
  const curveOrder = [...new Set(points.map(({ curve }) => curve))];
  return buildScatterPlot(data, frame, { curveOrder, isSmall: false }).layers as Layer[];
}

function rowsOf(layers: readonly Layer[], role: string): Record<string, unknown>[] {
  return layers
    .filter(({ description }) => description === role)
    .flatMap(({ name, mark, data }) => data.values.map((row) => ({ ...mark, ...row, layer: name })));
}

function symbolOf(layers: readonly Layer[], id: string): Record<string, unknown> | undefined {
  return [...rowsOf(layers, 'point'), ...rowsOf(layers, 'front')].find((row) => row['id'] === id);
}

test('"none seen" is a ▽ at its upper bound, at the end of a dotted line and the edge of the shade', () => {
  const layers = layersOf([...FIXED, point('fixed 2s', 2, 0)]);
  expect(symbolOf(layers, 'fixed 800ms')).toMatchObject({ shape: 'triangle-down', x: 0.8, y: 0.25 });
  expect(rowsOf(layers, 'curve').map(({ x, y, strokeDash }) => [x, y, strokeDash !== undefined])).toEqual([
    [0.2, 400, false],
    [0.4, 20, false],
    [0.4, 20, true],
    [0.8, 0.25, true],
  ]);
  expect(symbolOf(layers, 'fixed 2s')).toMatchObject({ shape: 'triangle-down', x: 2, y: 0.25 });
  expect(rowsOf(layers, 'zone')).toMatchObject([{ y: 0.25 }]);
});

test('a rate has its 95% CI', () => {
  expect(rowsOf(layersOf(FIXED), 'interval')).toContainEqual(
    expect.objectContaining({ x: 0.4, x2: 0.4, y: 10, y2: 40 }),
  );
});

test('each budget has its own line and ring, and all share the curves', () => {
  const generous = { ...VIEW, budget: 100, choices: [{ id: 'fixed 400ms' }] };
  const layers = layersOf(FIXED, [generous, VIEW]);
  const first = expect.stringMatching(/^b0_\d/);
  const second = expect.stringMatching(/^b1_\d/);
  expect(rowsOf(layers, 'budget')).toMatchObject([
    { y: 100, y2: 100, layer: first },
    { y: 1, y2: 1, layer: second },
  ]);
  expect(rowsOf(layers, 'ring').filter(({ shape }) => shape === undefined)).toMatchObject([
    { x: 0.4, y: 20, layer: first },
    { x: 0.8, y: 0.25, layer: second },
  ]);
  expect(rowsOf(layers, 'curve').map(({ layer }) => layer)).toEqual(Array(4).fill(undefined));
});

test('only the curve of the choice is blue, and detectors differ in shape', () => {
  const layers = layersOf([...FIXED, point('phi 8', 3, 50), point('chen 1s', 1.5, 5)]);
  const symbols = ['fixed 200ms', 'phi 8', 'chen 1s'].map((id) => symbolOf(layers, id)!);
  expect(symbols.map(({ color }) => String(color).includes('--best'))).toEqual([true, false, false]);
  expect(new Set(symbols.map(({ shape }) => shape)).size).toBe(3);
});

test('a configuration that missed crashes is an orange ✕ with its reason, off the curve', () => {
  const flawed = (flaw: string) => ({ flaw, isOffCurve: true });
  const layers = layersOf([
    ...FIXED,
    point('fixed 300ms', 0.3, 0, flawed('missed 2 crashes')),
    point('fixed 9s', null, 0, flawed('missed 40 crashes')),
  ]);
  expect(symbolOf(layers, 'fixed 300ms')).toMatchObject({ x: 0.3, stroke: expect.stringContaining('--bad') });
  expect(symbolOf(layers, 'fixed 9s')!['x']).toBeGreaterThan(0.8);
  expect(rowsOf(layers, 'curve').map(({ x }) => x)).toEqual([0.2, 0.4, 0.4, 0.8]);
  expect(rowsOf(layers, 'label').map(({ text }) => text)).toEqual(
    expect.arrayContaining(['missed 2 crashes', 'missed 40 crashes']),
  );
});

test('curves that coincide share a label', () => {
  const chen = FIXED.map(({ x, y }, index) => point(`chen ${index}`, x.value, y.value!));
  expect(rowsOf(layersOf([...FIXED, ...chen]), 'label').map(({ text }) => text)).toContain('fixed = chen');
});

test('each label of a tie says so, even if the full note has no room', () => {
  const choices = [{ id: 'fixed 400ms', note: 'too long '.repeat(12) }, { id: 'fixed 800ms' }];
  const layers = layersOf(FIXED, [{ ...VIEW, choices, isTie: true }], 50);
  const labels = rowsOf(layers, 'label').map(({ text }) => text);
  expect(labels).toEqual(expect.arrayContaining(['fixed 400ms', 'fixed 800ms']));
  expect(labels.filter((text) => text === 'tied')).toHaveLength(2);
});

test('no two detectors share a look, even without colour', () => {
  const names = Array.from({ length: 20 }, (_, index) => `d${index}`);
  const layers = layersOf(
    names.flatMap((name, i) => [point(`${name} a`, i + 1, 90), point(`${name} b`, i + 2, 9)]),
  );
  const looks = names.map((name, i) => {
    const line = rowsOf(layers, 'curve').find(({ x, y }) => x === i + 1 && y === 90)!;
    return {
      colour: line['color'],
      form: JSON.stringify([line['strokeDash'], symbolOf(layers, `${name} a`)!['shape']]),
    };
  });
  expect(new Set(looks.map(({ form }) => form)).size).toBe(names.length);
  expect(new Set(looks.slice(0, 5).map(({ colour }) => colour)).size).toBe(5);
});

test.each([3, 2])('a curve that shares %i of 3 points with another one shows around it', (count) => {
  const chen = FIXED.slice(0, count).map(({ x, y }, index) => point(`chen ${index}`, x.value, y.value!));
  const layers = layersOf([...FIXED, ...chen]);
  const [back, front] = rowsOf(layers, 'curve').filter(({ x }) => x === 0.2);
  expect(front!['color']).toContain('--best');
  expect(back!['strokeWidth']).toBeGreaterThan(Number(front!['strokeWidth']) + 1);
  expect(symbolOf(layers, 'chen 0')!['size']).toBeGreaterThan(
    2 * Number(symbolOf(layers, 'fixed 200ms')!['size']),
  );
});

test('of 200 configurations, the line joins those that no other one beats, with fewer symbols', () => {
  const many = Array.from({ length: 200 }, (_, index) =>
    point(`fixed ${index}`, 1.02 ** index, index % 2 === 0 ? 1000 / 1.02 ** index : 2000),
  );
  const layers = layersOf(many);
  expect(rowsOf(layers, 'curve')).toHaveLength(100);
  expect(rowsOf(layers, 'front').length).toBeGreaterThan(10);
  expect(rowsOf(layers, 'front').length).toBeLessThan(50);
});
