/** Checks that the patches work on this version of Node.js, before any result depends on them. */
import { extname } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Ms } from '../../../../base/model/cluster.ts';
import { getErrorMessage } from '../../../../base/util/errors.ts';
import { EventQueue } from '../../../cluster/simulated/event-queue.ts';
import { VirtualNetwork } from '../network/network.ts';
import { VirtualProcess } from './process.ts';
import { ProcessScheduler } from './scheduler.ts';

const PROGRAM = fileURLToPath(new URL(`./self-test-program${extname(import.meta.url)}`, import.meta.url));
/** Twice the virtual time that the program needs. */
const MAX_VIRTUAL_TIME_MS: Ms = 7_200_000;

/** The lines that the program prints if all is well, each with the part of the runtime that it proves. */
const EXPECTED_LINES = [
  { part: 'modules', line: 'modules server' },
  { part: 'module isolation', line: 'modules client' },
  { part: 'timers', line: 'timers 3600 3600' },
  { part: 'TCP', line: 'TCP 300000' },
  { part: 'UDP', line: 'UDP echo' },
  { part: 'HTTP', line: 'HTTP /echo' },
  { part: 'the Date header', line: 'Date true' },
  { part: 'the timeouts of HTTP servers', line: 'HTTP/1.1 408 Request Timeout' },
];

/** @throws an error that names the part of the runtime that does not work */
export async function runSelfTest(): Promise<void> {
  const { lines, failure } = await runRoles(['server', 'client']);
  for (const [index, { part, line }] of EXPECTED_LINES.entries()) {
    const printed = lines[index];
    if (printed === line) continue;
    const found = printed === undefined ? (failure ?? 'nothing') : `"${printed}"`;
    throw new Error(`the self-test of ${part} failed: expected "${line}", got ${found}`);
  }
  if (failure !== undefined) throw new Error(`the self-test failed: ${failure}`);

  const { failure: refusal } = await runRoles(['spawner']);
  if (!refusal?.includes('it uses a child process'))
    throw new Error(`the self-test of refusals failed: ${refusal ?? 'a child process was not refused'}`);
}

/** Runs the program on one node for each role, until the last of them has exited. */
async function runRoles(roles: readonly string[]): Promise<{ lines: string[]; failure: string | undefined }> {
  const queue = new EventQueue(1000, 16);
  const network = new VirtualNetwork({ queue, seed: 1 });
  const scheduler = new ProcessScheduler(queue);
  const lines: string[] = [];
  let failure: string | undefined;
  const programs = roles.map((role) => {
    const program = new VirtualProcess({
      host: network.addHost(role),
      seed: 1,
      scheduler,
      argv: [PROGRAM, role],
      onLine(line, output) {
        if (output === 'stdout') lines.push(line);
      },
      onExit({ error }) {
        failure ??= error?.message;
      },
    });
    program.importFile(PROGRAM);
    return program;
  });
  try {
    await scheduler.runUntil(() => programs.at(-1)!.hasEnded || queue.now() > MAX_VIRTUAL_TIME_MS);
  } catch (error) {
    failure ??= getErrorMessage(error);
  }
  for (const program of programs) program.kill();
  return { lines, failure };
}
