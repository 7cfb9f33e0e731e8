/** Keeps the runs inside a long test from starting more threads and child processes than they need. */
import { syncBuiltinESMExports } from 'node:module';
import os from 'node:os';
import { ChildReserve } from '../../run/programs/virtual/child-reserve.ts';
import { skipOverheadMeasurement } from './overhead.ts';

// Other test files keep the other cores busy, so a run gets one job unless it asks for more.
os.availableParallelism = (): number => 1;
syncBuiltinESMExports();

// The children serve all test files of this worker, and end with it. A child is reused only with an unchanged
// environment, and Vitest changes this variable for each file.
ChildReserve.hold();
delete process.env['VITEST_WORKER_ID'];

skipOverheadMeasurement();
