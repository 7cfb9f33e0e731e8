/** Simulates groups of probes from a process that keeps the real Node.js, such as a test. */
import { join } from 'node:path';
import { execa } from 'execa';
import { buildProbeEnv } from './credentials.ts';
import type { ProbeRecording } from './recording.ts';

const CHILD_FILE = join(import.meta.dirname, 'child.ts');

/** Returns the recording of each group. */
export async function simulateGroupsInChild(
  groups: readonly string[],
  seed: number,
): Promise<Record<string, ProbeRecording>> {
  const command = ['--expose-internals', '--no-warnings', CHILD_FILE, String(seed), ...groups];
  const { stdout } = await execa(process.execPath, command, { env: buildProbeEnv() });
  return JSON.parse(stdout);
}
