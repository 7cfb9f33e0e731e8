/** Keeps the runs inside a long test from starting more threads and child processes than they need. */
import { syncBuiltinESMExports } from 'node:module';
import os from 'node:os';
import { beforeAll } from 'vitest';
import { ChildReserve } from '../../run/programs/virtual/child-reserve.ts';

// Other test files keep the other cores busy, so a run gets one job unless it asks for more.
os.availableParallelism = (): number => 1;
syncBuiltinESMExports();

// No child outlives its test file, so the order of the files does not matter.
beforeAll(() => {
  const reserve = ChildReserve.hold();
  return () => reserve.release();
});
