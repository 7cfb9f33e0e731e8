/** Runs probes in a child process, because the runtime of virtual time patches the process that loads it. */
import { join } from 'node:path';
import { execa } from 'execa';
import type { ProbeOrder, ProbeResult } from './probe.ts';

/**
 * Set `PROBE_NODE` to the path of another Node.js binary to try that version.
 * @param programs the file in this directory that exports the probes
 * @returns the result of each probe, by its name
 */
export async function runProbes(
  programs: 'model-programs' | 'escape-programs',
  orders: readonly ProbeOrder[],
  env: Record<string, string>,
): Promise<Record<string, ProbeResult>> {
  const script = join(import.meta.dirname, 'child.ts');
  const { stdout } = await execa(
    process.env['PROBE_NODE'] ?? process.execPath,
    ['--expose-internals', '--no-warnings', script, programs, JSON.stringify(orders)],
    { env, stdin: 'ignore', timeout: 100_000 },
  );
  return JSON.parse(stdout);
}
