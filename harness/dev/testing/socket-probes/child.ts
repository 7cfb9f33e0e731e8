/** The process that `runProbes` starts. It runs the self-test and each probe, and prints the results as JSON. */
import '../../../run/programs/virtual/runtime/install.ts';
import { writeSync } from 'node:fs';
import type { ProbeOrder, ProbeResult } from './probe.ts';

// A static import would load `node:net` before the patches are applied.
const { runSelfTest } = await import('../../../run/programs/virtual/runtime/self-test.ts');
const { simulateProbe } = await import('./simulate.ts');

const [programs, orders] = process.argv.slice(2) as [string, string];
await runSelfTest();
const results: Record<string, ProbeResult> = {};
for (const order of JSON.parse(orders) as ProbeOrder[])
  results[order.name] = await simulateProbe(programs, order);
writeSync(1, JSON.stringify(results));
