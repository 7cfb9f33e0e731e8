/**
 * Simulates groups of probes, and prints their recordings as JSON. Its arguments are the seed and the groups.
 * It is a process of its own, because the runtime of virtual time patches the process that loads it.
 */
import '../../run/programs/virtual/runtime/install.ts';
import { writeSync } from 'node:fs';
import type { ProbeRecording } from './recording.ts';

// A static import would load `node:net` before the patches are applied.
const { simulateGroup } = await import('./simulate-group.ts');

const [seed, ...groups] = process.argv.slice(2);
const recordings: Record<string, ProbeRecording> = {};
for (const group of groups) recordings[group] = await simulateGroup(group, Number(seed));
writeSync(1, JSON.stringify(recordings));
