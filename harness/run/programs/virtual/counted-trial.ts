/**
 * Runs a trial in which function calls are counted. If some counts change, a control trial with the same seed
 * and no faults shows whether the faults caused that.
 */
import { rmSync } from 'node:fs';
import { join, relative, sep } from 'node:path';
import {
  type ChangedFunction,
  classifyCallCountChange,
  isReplacement,
  isSteadyInControl,
  listCallWindows,
} from '../../../base/call-counts.ts';
import { getSendingNode } from '../../../base/effects.ts';
import { ensureFolder } from '../../../base/util/files.ts';
import { readLiveTrial, writeTrialEnd } from '../../../trace/live-trial.ts';
import { getTestedSystem } from '../connection/tested-system.ts';
import { CallCounter } from './call-counter.ts';
import type { VirtualTrialOutcome } from './channel.ts';
import { runVirtualConnectionTrial } from './connection-trial.ts';
import { ProgramSimulation, type SimulationHost } from './simulation.ts';

/**
 * One lost listener changes the count of every function that it calls, so there can be many. These limits
 * bound the time to find their lines, and the size of a trace.
 */
const MAX_LOCATED_FUNCTIONS = 500;
const MAX_STORED_FUNCTIONS = 100;

export async function runCountedTrial(
  simulation: ProgramSimulation,
  host: SimulationHost,
): Promise<VirtualTrialOutcome> {
  const { plan, folder } = simulation;
  const { outcome, hasMessages, counted: suspects } = await countCalls(simulation, locateSuspects);
  if (!suspects) return outcome;
  const controlFolder = join(folder, 'control');
  let changed: ChangedFunction[] = [];
  if (suspects.size > 0) {
    const faultEvents = plan.faultEvents.filter(({ effect }) => getSendingNode(effect) !== undefined);
    const controlHost = { ...host, onStep: () => host.onStep(plan.end) };
    ensureFolder(controlFolder);
    const { counted: control } = await countCalls(
      new ProgramSimulation({ ...plan, faultEvents }, controlFolder, controlHost),
      ({ functions }) => functions,
    ).finally(() => rmSync(controlFolder, { recursive: true }));
    if (!control) return outcome;
    changed = [...suspects]
      .filter(([key, { calls }]) => isSteadyInControl(calls, control.get(key)?.calls))
      .map(([, suspect]) => suspect)
      .sort(compareSuspects)
      .slice(0, MAX_STORED_FUNCTIONS);
  }
  writeTrialEnd(folder, { ...readLiveTrial(folder).end, calls: { hasMessages, changed } });
  return outcome;
}

interface CountedRun<Counted> {
  readonly outcome: VirtualTrialOutcome;
  readonly hasMessages: boolean;
  /** Undefined unless the client had one unbroken connection in each window. */
  readonly counted: Counted | undefined;
}

async function countCalls<Counted>(
  simulation: ProgramSimulation,
  read: (counter: CallCounter) => Counted,
): Promise<CountedRun<Counted>> {
  const windows = listCallWindows(simulation.plan);
  const protocol = getTestedSystem(simulation.plan).setup?.protocol;
  const counter = new CallCounter(windows.length);
  let hasMessages = protocol?.heartbeatInterval !== undefined && !protocol.hasHiddenHeartbeat;
  let connectedWindows = 0;
  try {
    const outcome = await simulation.run(() =>
      runVirtualConnectionTrial(simulation, (clock, ends) => {
        const clients = ends.filter(({ role }) => role === 'client');
        hasMessages ||= ends.some(({ role, canSend }) => role === 'server' && canSend);
        for (const [window, { from, until }] of windows.entries()) {
          let dropsAtStart: (number | undefined)[] = [];
          clock.at(from, () => {
            dropsAtStart = clients.map(({ isConnected, drops }) => (isConnected ? drops : undefined));
            counter.beginWindow();
          });
          clock.at(until - 1, () => {
            counter.endWindow(window);
            if (clients.every(({ drops }, i) => drops === dropsAtStart[i])) connectedWindows++;
          });
        }
      }),
    );
    return { outcome, hasMessages, counted: connectedWindows === windows.length ? read(counter) : undefined };
  } finally {
    counter.close();
  }
}

function locateSuspects(counter: CallCounter): Map<string, ChangedFunction> {
  const suspects = new Map<string, ChangedFunction>();
  const changed = [...counter.functions]
    .filter(([, { calls }]) => classifyCallCountChange(calls))
    .sort(([keyA, a], [keyB, b]) => a.calls[0]! - b.calls[0]! || keyA.localeCompare(keyB, 'en'));
  for (const [key, counted] of changed.slice(0, MAX_LOCATED_FUNCTIONS)) {
    const frame = counter.locate(counted);
    if (!frame) continue;
    const file = relative('.', frame.file).replaceAll(sep, '/');
    // A library may replace a callback with an equivalent one, as node-redis does. An application is not
    // excused, because its second copy of a handler is often incomplete.
    const isReplaced =
      file.includes('node_modules/') &&
      classifyCallCountChange(counted.calls) === 'stopped' &&
      [...counter.functions.values()].some(
        (other) => other.url === counted.url && isReplacement(other, counted),
      );
    if (isReplaced) continue;
    suspects.set(key, { name: counted.name, frame: { ...frame, file }, calls: counted.calls });
  }
  return suspects;
}

/**
 * Sorts the likeliest listener first: application code before libraries, and then by fewest calls, because a
 * listener tends to run no more often than the functions that it calls.
 */
function compareSuspects(a: ChangedFunction, b: ChangedFunction): number {
  const isInLibrary = ({ frame }: ChangedFunction): number => Number(frame.file.includes('node_modules/'));
  return (
    isInLibrary(a) - isInLibrary(b) ||
    a.calls[0]! - b.calls[0]! ||
    Number(a.name === '') - Number(b.name === '')
  );
}
