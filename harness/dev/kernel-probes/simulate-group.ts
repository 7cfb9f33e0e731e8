/** Runs a group of probes in virtual time. The runtime of virtual time must be installed. */
import { join } from 'node:path';
import { EventQueue } from '../../run/cluster/simulated/event-queue.ts';
import { VirtualNetwork } from '../../run/programs/virtual/network/network.ts';
import { VirtualProcess } from '../../run/programs/virtual/runtime/process.ts';
import { ProcessScheduler } from '../../run/programs/virtual/runtime/scheduler.ts';
import { FAULT_START_SECOND, PROBE_GROUPS, type ProbeFault } from './groups.ts';
import type { ProbeSide } from './probe-end.ts';
import { groupEventsByProbe, type ProbeRecording } from './recording.ts';

const PROGRAM_FILE = join(import.meta.dirname, 'program.ts');
/** The wall clock at the start of every simulation. */
const STARTED_AT = Date.UTC(2030, 0, 1);

export async function simulateGroup(group: string, seed: number): Promise<ProbeRecording> {
  const { seconds, fault } = PROBE_GROUPS[group]!;
  const queue = new EventQueue(10, 1024);
  const network = new VirtualNetwork({ queue, seed });
  const scheduler = new ProcessScheduler(queue);
  const hosts = { server: network.addHost('server'), client: network.addHost('client') };
  const lines: Record<ProbeSide, string[]> = { server: [], client: [] };

  function startProgram(side: ProbeSide): VirtualProcess {
    const program = new VirtualProcess({
      host: hosts[side],
      seed,
      scheduler,
      argv: [PROGRAM_FILE, group, side, hosts.server.address, String(STARTED_AT)],
      env: process.env,
      onLine: (line) => lines[side].push(line),
      onExit: ({ error }) => error && scheduler.fail(new Error(error.stack)),
    });
    program.importFile(PROGRAM_FILE);
    return program;
  }

  const programs = { server: startProgram('server'), client: startProgram('client') };
  if (fault.kind !== 'none')
    queue.at(1000 * FAULT_START_SECOND, () =>
      queue.at(1000 * fault.until, injectFault(fault, network, programs)),
    );
  let isOver = false;
  queue.at(1000 * seconds, () => {
    isOver = true;
  });
  await scheduler.runUntil(() => isOver);
  const sentBytes = { server: hosts.server.traffic.wireBytes, client: hosts.client.traffic.wireBytes };
  for (const program of Object.values(programs)) program.kill();
  return { system: 'virtual time', sentBytes, events: groupEventsByProbe(lines) };
}

/** @returns a function that ends the fault */
function injectFault(
  fault: Exclude<ProbeFault, { kind: 'none' }>,
  network: VirtualNetwork,
  programs: Readonly<Record<ProbeSide, VirtualProcess>>,
): () => void {
  if (fault.kind === 'pause') {
    programs[fault.side].block();
    return () => programs[fault.side].unblock();
  }
  const links = fault.towards.map((to) => ({ from: to === 'server' ? 'client' : 'server', to }));
  return network.impair(links, { loss: fault.percent / 100 });
}
