import { join } from 'node:path';
import { expect, test } from 'vitest';
import { createTestFolder } from '../testing/projects.ts';
import { formatDefaultClientDowntimeCell, formatEventTimeCell, formatWriteDowntimeCell } from './cells.ts';
import { readFailoverResults, writeFailoverResults } from './data.ts';
import { buildScenarioWithFaultKinds, hasEnoughFailoverSamples } from './measure.ts';
import { insertFailoverTables } from './page.ts';
import { FAILOVER_FAULT_KINDS } from './products.ts';

const outage = (time: number, end = 'took over') => ({ time, end, forgotten: 0 });
const fault = (time: number, more = {}) =>
  ({ at: 0, kind: 'killed', fault: 'crash', outage: outage(time), healed: 9000, ...more }) as const;
const trial = (more = {}) => ({
  date: '2026-12-24',
  load: 2.5,
  failovers: FAILOVER_FAULT_KINDS.map((kind) => fault(1000, { kind, ...more })),
});
const etcd = (trials) => ({ system: 'etcd', programs: ['etcd 3.4.16'], setup: 'a', trials });

test('a cell has the median, the range and the number of faults', () => {
  expect(formatWriteDowntimeCell([])).toBe('not measured yet');
  expect(formatWriteDowntimeCell([fault(0), fault(0)])).toBe('none (2)');
  expect(formatWriteDowntimeCell([fault(1500)])).toBe('1.50 s (1)');
  expect(formatWriteDowntimeCell([1000, 0, 3000, 2000].map((time) => fault(time)))).toBe(
    '2.00 s (1.00–3.00, 3 of 4)',
  );
  expect(formatWriteDowntimeCell([fault(9500, { outage: outage(9500, 'healed') })])).toBe('over 9.00 s (1)');
  const forgetful = fault(0, { outage: { ...outage(0), forgotten: 50_000 } });
  expect(formatWriteDowntimeCell([forgetful, fault(0)])).toBe('50.0 s of writes lost (1 of 2)');
  expect(
    formatDefaultClientDowntimeCell([fault(1000, { patient: [{ patience: 5000, ...outage(5000) }] })]),
  ).toBe('5.00 s (1)');
  expect(formatEventTimeCell([fault(0, { noticed: 200 }), fault(0)], ({ noticed }) => noticed)).toBe(
    '0.20 s (1 of 2)',
  );
});

test('a product is measured until each kind of fault has counted five times', () => {
  const five = Array.from({ length: 5 }, () => trial());
  expect(hasEnoughFailoverSamples(five)).toBe(true);
  expect(hasEnoughFailoverSamples(five.slice(1))).toBe(false);
  expect(hasEnoughFailoverSamples([...five.slice(1), trial({ early: true })])).toBe(false);
});

test('what is stored comes back, and is all that the page needs', () => {
  const file = join(createTestFolder(), 'failovers.json');
  expect(readFailoverResults(file)).toEqual([]);
  const products = [etcd([trial(), trial()])] as never;
  writeFailoverResults(file, products);
  expect(readFailoverResults(file)).toEqual(products);
  const page = insertFailoverTables(
    'a\n<!-- written by npm run failovers -->\nold\n<!-- until here -->\nb\n',
    products,
  );
  expect(page).toMatch(/^a\n[\s\S]*\nb\n$/);
  expect(page).not.toContain('old');
  expect(page).toContain(`| etcd 3.4.16 |${' 1.00 s (1.00–1.00, 2) |'.repeat(4)}`);
  expect(page).toContain('| etcd 3.4.16 | `etcd` | 2.5 |');
});

test('faults that have not counted get a scenario of their own, the last one first', () => {
  const faults = [
    { fault: 'shutdown', at: '1s' },
    { fault: 'partition', at: '54s' },
  ];
  expect(buildScenarioWithFaultKinds(['isolated', 'stopped'])).toMatchObject({
    phases: [{ for: '107000ms', faults }],
  });
});
