/** Runs a group of probes on Linux, between two network namespaces that a veth pair connects. */
import { readFileSync } from 'node:fs';
import { release } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { buildProbeEnv } from './credentials.ts';
import { FAULT_START_SECOND, PROBE_GROUPS, type ProbeFault } from './groups.ts';
import { type NamespaceProcess, ProbeNamespace } from './namespace.ts';
import type { ProbeSide } from './probe-end.ts';
import { groupEventsByProbe, type ProbeRecording } from './recording.ts';

interface RealEnd {
  readonly namespace: ProbeNamespace;
  readonly program: NamespaceProcess;
}

const PROGRAM_FILE = join(import.meta.dirname, 'program.ts');
const ADDRESSES = { server: '10.0.0.1', client: '10.0.0.2' };
/** Enough for both programs to load. They fail if it is not. */
const START_DELAY_MS = 5000;

export async function recordGroup(group: string): Promise<ProbeRecording> {
  const { seconds, fault } = PROBE_GROUPS[group]!;
  const server = await ProbeNamespace.create();
  const client = await ProbeNamespace.create();
  const programs: NamespaceProcess[] = [];
  try {
    await server.run(`ip link add name eth0 type veth peer name eth0 netns ${client.pid}`.split(' '));
    await configureHost(server, ADDRESSES.server);
    await configureHost(client, ADDRESSES.client);

    const startedAt = Date.now() + START_DELAY_MS;
    const env = buildProbeEnv();
    const startEnd = (side: ProbeSide, namespace: ProbeNamespace): RealEnd => {
      const command = [process.execPath, PROGRAM_FILE, group, side, ADDRESSES.server, String(startedAt)];
      const program = namespace.start(command, env);
      programs.push(program);
      return { namespace, program };
    };
    const ends = { server: startEnd('server', server), client: startEnd('client', client) };
    const waitForSecond = (second: number): Promise<void> =>
      sleep(Math.max(0, startedAt + 1000 * second - Date.now()));

    await waitForSecond(FAULT_START_SECOND);
    await injectRealFault(fault, ends, waitForSecond);
    await waitForSecond(seconds);
    const sentBytes = { server: server.readSentBytes(), client: client.readSentBytes() };
    // Neither program may log the end of the other.
    for (const program of programs) program.kill('SIGSTOP');
    const lines = { server: await stopProgram(ends.server), client: await stopProgram(ends.client) };
    return { system: describeSystem(), sentBytes, events: groupEventsByProbe(lines) };
  } finally {
    for (const program of programs) program.kill('SIGKILL');
    server.close();
    client.close();
  }
}

async function configureHost(namespace: ProbeNamespace, address: string): Promise<void> {
  await namespace.run(['ip', 'address', 'add', `${address}/24`, 'dev', 'eth0']);
  for (const device of ['eth0', 'lo']) await namespace.run(['ip', 'link', 'set', device, 'up']);
  // Packets are dropped on arrival, because a sender would notice a drop on its own host.
  await namespace.run([
    'nft',
    'add table inet probes; add chain inet probes in { type filter hook input priority 0; }',
  ]);
}

async function injectRealFault(
  fault: ProbeFault,
  ends: Readonly<Record<ProbeSide, RealEnd>>,
  waitForSecond: (second: number) => Promise<void>,
): Promise<void> {
  if (fault.kind === 'pause') {
    ends[fault.side].program.kill('SIGSTOP');
    await waitForSecond(fault.until);
    ends[fault.side].program.kill('SIGCONT');
  } else if (fault.kind === 'loss') {
    const runNft = (command: string): Promise<unknown> =>
      Promise.all(fault.towards.map((side) => ends[side].namespace.run(['nft', command])));
    await runNft(`add rule inet probes in numgen random mod 100 <= ${fault.percent - 1} drop`);
    await waitForSecond(fault.until);
    await runNft('flush chain inet probes in');
  }
}

/** Kills the program, and returns the lines of its output. */
async function stopProgram({ program }: RealEnd): Promise<string[]> {
  program.kill('SIGKILL');
  const { signal, stdout, stderr } = await program.ended;
  if (signal !== 'SIGKILL') throw new Error(`a program of the probes ended early: ${stderr}`);
  return stdout.split('\n').filter(Boolean);
}

function describeSystem(): string {
  const version = /^\d+\.\d+/.exec(release())![0];
  const congestionControl = readFileSync('/proc/sys/net/ipv4/tcp_congestion_control', 'utf8').trim();
  return `Linux ${version} with ${congestionControl}, Node.js ${process.versions.node}`;
}
