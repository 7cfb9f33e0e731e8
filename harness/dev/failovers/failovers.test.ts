import { join } from 'node:path';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../testing/projects.ts';
import { outageCell, patientCell, timeCell } from './cells.ts';
import { readProducts, writeProducts } from './data.ts';
import { isEnough, scenarioOf } from './measure.ts';
import { withTables } from './page.ts';
import { KINDS } from './products.ts';

const outage = (time: number, end = 'took over') => ({ time, end, forgotten: 0 });
const fault = (time: number, more = {}) =>
  ({ at: 0, kind: 'killed', fault: 'crash', outage: outage(time), healed: 9000, ...more }) as const;
const trial = (more = {}) => ({
  date: '2026-12-24',
  load: 2.5,
  failovers: KINDS.map((kind) => fault(1000, { kind, ...more })),
});
const etcd = (trials) => ({ system: 'etcd', programs: ['etcd 3.4.16'], setup: 'a', trials });

test('a cell has the median, the range and the number of faults', () => {
  expect(outageCell([])).toBe('not measured yet');
  expect(outageCell([fault(0), fault(0)])).toBe('none (2)');
  expect(outageCell([fault(1500)])).toBe('1.50 s (1)');
  expect(outageCell([1000, 0, 3000, 2000].map((time) => fault(time)))).toBe('2.00 s (1.00–3.00, 3 of 4)');
  expect(outageCell([fault(9500, { outage: outage(9500, 'healed') })])).toBe('over 9.00 s (1)');
  const forgetful = fault(0, { outage: { ...outage(0), forgotten: 50_000 } });
  expect(outageCell([forgetful, fault(0)])).toBe('50.0 s of writes lost (1 of 2)');
  expect(patientCell([fault(1000, { patient: [{ patience: 5000, ...outage(5000) }] })])).toBe('5.00 s (1)');
  expect(timeCell([fault(0, { noticed: 200 }), fault(0)], ({ noticed }) => noticed)).toBe('0.20 s (1 of 2)');
});

test('a product is measured until each kind of fault has counted five times', () => {
  const five = Array.from({ length: 5 }, () => trial());
  expect(isEnough(five)).toBe(true);
  expect(isEnough(five.slice(1))).toBe(false);
  expect(isEnough([...five.slice(1), trial({ early: true })])).toBe(false);
});

test('what is stored comes back, and is all that the page needs', () => {
  const file = join(temporaryFolder(), 'failovers.json');
  expect(readProducts(file)).toEqual([]);
  const products = [etcd([trial(), trial()])] as never;
  writeProducts(file, products);
  expect(readProducts(file)).toEqual(products);
  const page = withTables(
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
  expect(scenarioOf(['isolated', 'stopped'])).toMatchObject({ phases: [{ for: '107000ms', faults }] });
});
