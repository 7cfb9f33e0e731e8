/** The main file of a node in a probe. Its arguments are the file of programs, the probe and the role. */
import type { Probe } from './probe.ts';

const [programs, name, role] = process.argv.slice(2) as [string, string, keyof Probe];
const probes: Record<string, Probe> =
  programs === 'escape-programs'
    ? (await import('./escape-programs.ts')).escapeProbes
    : (await import('./model-programs.ts')).modelProbes;
await probes[name]![role]?.();
