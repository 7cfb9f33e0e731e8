import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { Rng } from '../../base/stats/random.ts';
import { createTestFolder } from '../../dev/testing/projects.ts';
import { fc, prop } from '../../dev/testing/scenarios.ts';
import { ScratchFile } from './scratch.ts';
import { ExternalRowSorter } from './sort.ts';

function openScratch(): ScratchFile {
  const scratch = new ScratchFile(join(createTestFolder(), 'scratch'));
  onTestFinished(() => scratch.close());
  return scratch;
}

async function collect(blocks: AsyncIterable<Float64Array>): Promise<number[]> {
  const numbers: number[] = [];
  for await (const block of blocks) numbers.push(...block);
  return numbers;
}

function inOrder(rows: readonly (readonly number[])[]): number[] {
  const compare = (a: readonly number[], b: readonly number[]): number => {
    const column = a.findIndex((value, i) => value !== b[i]);
    return column < 0 ? 0 : a[column]! < b[column]! ? -1 : 1;
  };
  return rows.toSorted(compare).flat();
}

const value = fc.constantFrom(-1, 0, 1, 2, 3, Number.POSITIVE_INFINITY);
prop.prop([
  fc.array(fc.tuple(value, value, value, value), { maxLength: 60 }),
  fc.integer({ min: 1, max: 8 }),
])('sorts rows by all columns, with runs of any length', async (rows, runLength) => {
  const sorter = new ExternalRowSorter(openScratch(), runLength);
  for (const row of rows) sorter.push(...row);
  expect(await collect(sorter.blocks())).toEqual(inOrder(rows));
});

test.each(['in order', 'backwards', 'shuffled', 'in order except one'])(
  'sorts thousands of rows that are %s',
  async (how) => {
    const rows = Array.from({ length: 20_000 }, (_, i) => [Math.floor(i / 9000), i, -i, i % 7] as const);
    const pushed = { backwards: rows.toReversed(), shuffled: new Rng(1).shuffled(rows) }[how] ?? [...rows];
    if (how === 'in order except one') pushed.push(...pushed.splice(100, 1));
    const sorter = new ExternalRowSorter(openScratch(), 3000);
    for (const row of pushed) sorter.push(...row);
    expect(await collect(sorter.blocks())).toEqual(rows.flat());
  },
);
