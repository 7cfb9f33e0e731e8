import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { createTestFolder } from '../../dev/testing/projects.ts';
import { DiskBackedNumberList, ScratchFile } from './scratch.ts';

function openScratch(folder = createTestFolder()): ScratchFile {
  const scratch = new ScratchFile(join(folder, 'scratch'));
  onTestFinished(() => scratch.close());
  return scratch;
}

test('a list is read forwards, and backwards by block', async () => {
  const list = new DiskBackedNumberList(openScratch());
  const numbers = Array.from({ length: 150_000 }, (_, i) => i / 8);
  for (const value of numbers) list.push(value);
  expect(list.length).toBe(numbers.length);
  const forwards: number[] = [];
  for await (const block of list.forwards()) forwards.push(...block);
  expect(forwards).toEqual(numbers);
  const backwards: number[] = [];
  for await (const block of list.backwards()) backwards.push(...block.toReversed());
  expect(backwards).toEqual(numbers.toReversed());
});

test('the file is never visible in its folder', async () => {
  const folder = createTestFolder();
  const scratch = openScratch(folder);
  scratch.append(Float64Array.of(1, 2));
  const position = scratch.append(Float64Array.of(3, 4));
  expect(readdirSync(folder)).toEqual([]);
  const buffer = new Float64Array(2);
  await scratch.read(position, buffer);
  expect([...buffer]).toEqual([3, 4]);
  await expect(scratch.read(position + 8, buffer)).rejects.toThrow(RangeError);
});

test('the file is created on the first write', () => {
  const folder = join(createTestFolder(), 'nowhere');
  new ScratchFile(join(folder, 'scratch')).close();
  expect(existsSync(folder)).toBe(false);
});
