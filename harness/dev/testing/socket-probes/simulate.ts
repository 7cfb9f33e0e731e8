/** Runs one probe on two nodes. The runtime of virtual time must be installed. */
import { join } from 'node:path';
import { FlatlineError } from '../../../base/util/errors.ts';
import { EventQueue } from '../../../run/cluster/simulated/event-queue.ts';
import { VirtualNetwork } from '../../../run/programs/virtual/network/network.ts';
import { VirtualProcess } from '../../../run/programs/virtual/runtime/process.ts';
import { ProcessScheduler } from '../../../run/programs/virtual/runtime/scheduler.ts';
import type { ProbeOrder, ProbeResult } from './probe.ts';

const ROLE_FILE = join(import.meta.dirname, 'role.ts');
const DURATION_MS = 600_000;
const BOTH_LINKS = [
  { from: 'client', to: 'server' },
  { from: 'server', to: 'client' },
];

export async function simulateProbe(programs: string, { name, fault }: ProbeOrder): Promise<ProbeResult> {
  const queue = new EventQueue(1, 16);
  const network = new VirtualNetwork({ queue, seed: 1 });
  const scheduler = new ProcessScheduler(queue);
  const lines: string[] = [];
  const nodes = ['server', 'client'].map((role) => {
    const print = (line: string) => lines.push(`${role} ${Math.round(queue.now() / 1000)} s: ${line}`);
    const node = new VirtualProcess({
      host: network.addHost(role),
      seed: 1,
      scheduler,
      argv: [ROLE_FILE, programs, name, role],
      env: process.env,
      onLine: print,
      onExit: ({ error }) => error && print(`crashed: ${error.stack}`),
    });
    node.importFile(ROLE_FILE);
    return node;
  });

  function injectFault({ kind, until }: NonNullable<ProbeOrder['fault']>): void {
    if (kind === 'partition') {
      queue.at(until, network.impair(BOTH_LINKS, { cut: 'drop' }));
    } else {
      nodes[1]!.block();
      queue.at(until, () => nodes[1]!.unblock());
    }
  }
  if (fault?.from === 0) injectFault(fault);
  else if (fault) queue.at(fault.from, () => injectFault(fault));

  try {
    await scheduler.runUntil(() => queue.now() > DURATION_MS);
    const warnings = nodes.flatMap((node) => [...node.warnings]);
    return { lines, ...(warnings.length > 0 && { warnings }) };
  } catch (error) {
    if (!(error instanceof FlatlineError)) throw error;
    return { lines, refusal: error.explained().message };
  } finally {
    for (const node of nodes) node.kill();
  }
}
