/** The main file of a node in a probe. Its arguments are the file of programs, the probe and the role. */
import type { Probe } from './probe.ts';

const [programs, name, role] = process.argv.slice(2) as [string, string, keyof Probe];
const { probes }: { probes: Record<string, Probe> } = await import(`./${programs}.ts`);
await probes[name]![role]?.();
