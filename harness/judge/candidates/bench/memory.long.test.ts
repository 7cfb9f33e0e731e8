import { expect, test } from 'vitest';
import { measureBytesPerInstance } from './memory.ts';

test('counts heap memory and array buffers', async () => {
  const buffer = await measureBytesPerInstance(() => new Float64Array(1000), 500);
  expect(buffer).toBeGreaterThan(7900);
  expect(buffer).toBeLessThan(8800);
  const list = await measureBytesPerInstance(() => new Array<number>(1000).fill(0.5), 500);
  expect(list).toBeGreaterThan(7900);
  expect(list).toBeLessThan(8800);
});

const eightKilobytes = (): number[] => new Array<number>(1000).fill(0.5);

test.each([1, 2])('older memory that is freed during %i measurements is not subtracted', async (count) => {
  const instances = 200;
  const older = Array.from({ length: count }, () => Array.from({ length: instances }, eightKilobytes));
  let made = 0;
  const make = (): object => {
    if (made++ % instances === 0) older.pop();
    return eightKilobytes();
  };
  const bytes = await measureBytesPerInstance(make, instances);
  expect(bytes).toBeGreaterThan(7900);
  expect(bytes).toBeLessThan(8800);
});

test('counts instances that something else keeps alive', async () => {
  const registry: object[] = [];
  const make = (): object => {
    const instance = eightKilobytes();
    registry.push(instance);
    return instance;
  };
  const bytes = await measureBytesPerInstance(make, 500);
  expect(bytes).toBeGreaterThan(7900);
  expect(bytes).toBeLessThan(8800);
});
