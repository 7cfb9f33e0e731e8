/** The child process of `simulatePrograms`. */
import '../../run/programs/virtual/runtime/install.ts';
import { readFileSync, writeFileSync } from 'node:fs';
import { resolve, sep } from 'node:path';
import { asFlatlineError, type ErrorDetails } from '../../base/util/errors.ts';
import { EventQueue } from '../../run/cluster/simulated/event-queue.ts';
import { VirtualNetwork } from '../../run/programs/virtual/network/network.ts';
import { shouldReplaceChild } from '../../run/programs/virtual/runtime/health.ts';
import { withPrivateFiles } from '../../run/programs/virtual/runtime/private-files.ts';
import { VirtualProcess } from '../../run/programs/virtual/runtime/process.ts';
import { ProcessScheduler } from '../../run/programs/virtual/runtime/scheduler.ts';
import type { ProgramAction, ProgramSetup, ProgramSetupResult } from './virtual-programs-types.ts';

async function simulate(directory: string, simulation: ProgramSetup): Promise<ProgramSetupResult> {
  const { nodes, actions = [], until = 3_600_000, seed = 1 } = simulation;
  const queue = new EventQueue(100, 1024);
  const network = new VirtualNetwork({ queue, seed });
  const scheduler = new ProcessScheduler(queue, () => actions.some(({ at }) => at <= queue.now()));
  const processes: VirtualProcess[] = [];
  const log: string[] = [];
  const crashes: string[] = [];
  const record = (text: string): void => void log.push(`${Math.round(queue.now())} ${text}`);

  function start(name: string): void {
    const [file, ...args] = nodes[name]!.split(' ');
    const path = resolve(directory, file!);
    const started = new VirtualProcess({
      host: network.findHost(name) ?? network.addHost(name),
      seed,
      scheduler,
      argv: simulation.isDefinition ? [] : [path, ...args],
      env: { NODE: name },
      onLine: (line, output) => record(`${name}${output === 'stdout' ? ':' : '!'} ${line}`),
      onExit({ code, signal, error }) {
        record(`${name} exits with ${signal ?? code}`);
        if (error) crashes.push(error.stack);
      },
    });
    processes.push(started);
    started.importFile(path);
  }

  function act({ node, action, by = 0 }: ProgramAction): void {
    const target = processes.findLast(({ host }) => host.name === node)!;
    if (action === 'start') start(node);
    else if (action === 'terminate') target.signal('SIGTERM');
    else if (action === 'step') target.stepWallClock(by);
    else if (action === 'input') target.post(() => target.events.emit('input'));
    else if (action === 'break') target.post(() => target.write('stdout', Symbol() as never));
    else target[action]();
  }

  for (const name of Object.keys(nodes)) start(name);
  for (const action of actions) queue.at(action.at, () => act(action));
  let isOver = false;
  queue.at(until, () => {
    isOver = true;
  });
  const error: ErrorDetails | undefined = await scheduler
    .runUntil(() => isOver)
    .then(
      () => undefined,
      (thrown: unknown) => asFlatlineError(thrown).details,
    );
  const warnings = [...new Set(processes.flatMap((each) => [...each.warnings]))];
  return { log, warnings, crashes, ...(error && { error }), shouldReplaceChild: shouldReplaceChild() };
}

const simulations: Record<string, ProgramSetup> = JSON.parse(readFileSync('simulations.json', 'utf8'));
const results: Record<string, unknown> = {};
for (const [name, simulation] of Object.entries(simulations)) {
  const directory = resolve(name);
  const text = JSON.stringify(
    await withPrivateFiles(resolve('.private'), undefined, () => simulate(directory, simulation)),
  );
  results[name] = JSON.parse(text.replaceAll(`file://${directory}/`, '').replaceAll(directory + sep, ''));
}
writeFileSync('results.json', JSON.stringify(results));
// A refused program may have left a handle open.
process.exit(0);
