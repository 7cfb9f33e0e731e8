import { once } from 'node:events';
import { Worker } from 'node:worker_threads';
import { expect, test } from 'vitest';

/**
 * Runs the source of `measure` in a new thread, so it can use only its arguments. Collecting the garbage of the
 * heap that all test files share would take seconds.
 */
async function expectEightKilobytes(measure, workerData = undefined) {
  const source = `const { parentPort, workerData } = require('node:worker_threads');
    import(${JSON.stringify(import.meta.resolve('./memory.ts'))})
      .then(({ measureBytesPerInstance }) => (${measure})(measureBytesPerInstance, workerData))
      .then((bytes) => parentPort.postMessage(bytes));`;
  const thread = new Worker(source, { eval: true, workerData });
  const [bytes] = await once(thread, 'message');
  await thread.terminate();
  expect(bytes).toBeGreaterThan(7900);
  expect(bytes).toBeLessThan(8800);
}

test('counts heap memory and array buffers', async () => {
  await expectEightKilobytes((measureBytes) => measureBytes(() => new Float64Array(1000), 500));
  await expectEightKilobytes((measureBytes) => measureBytes(() => new Array(1000).fill(0.5), 500));
});

test.each([1, 2])('older memory that is freed during %i measurements is not subtracted', async (count) => {
  await expectEightKilobytes((measureBytes, length) => {
    const eightKilobytes = () => new Array(1000).fill(0.5);
    const instances = 200;
    const older = Array.from({ length }, () => Array.from({ length: instances }, eightKilobytes));
    let made = 0;
    const make = () => {
      if (made++ % instances === 0) older.pop();
      return eightKilobytes();
    };
    return measureBytes(make, instances);
  }, count);
});

test('counts instances that something else keeps alive', async () => {
  await expectEightKilobytes((measureBytes) => {
    const registry = [];
    const make = () => {
      const instance = new Array(1000).fill(0.5);
      registry.push(instance);
      return instance;
    };
    return measureBytes(make, 500);
  });
});
