/** Finds the program's own code in a stack trace. */
import { fileURLToPath } from 'node:url';
import { parseStackFrames } from '../../../../base/util/stack-frames.ts';
import { omitBrowserFrames } from '../../../../catalogue/systems/connection/page/frames.ts';

/** Deep enough to reach the program's frame below those of Node.js. */
const MAX_STACK_FRAMES = 50;
/** The directories and files whose code runs below a program's calls. A build changes the extensions. */
const SIMULATOR_PATHS = [
  './',
  '../network/',
  '../../delayed-acks.',
  '../../wall-clock.',
  '../../../../catalogue/systems/files/',
].map((path) => fileURLToPath(new URL(path, import.meta.url)));

/** A stack trace, which is formatted only if it is read. */
export interface CallSite {
  readonly stack?: unknown;
}

export function captureCallSite(): CallSite {
  const site = {};
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = MAX_STACK_FRAMES;
  Error.captureStackTrace(site);
  Error.stackTraceLimit = stackTraceLimit;
  return site;
}

/** Returns the `file:line` of each frame, from the innermost. */
function listLocations({ stack }: CallSite): string[] {
  if (typeof stack !== 'string') return [];
  return parseStackFrames(stack).map(({ file, line }) => `${file}:${line}`);
}

function isInSimulator(location: string): boolean {
  return SIMULATOR_PATHS.some((path) => location.startsWith(path));
}

/** Returns the `file:line` of the innermost frame that belongs to neither Node.js nor the simulator. */
export function locateProgram(site: CallSite): string | undefined {
  const locations = omitBrowserFrames(listLocations(site), (location) => location);
  return locations.find((location) => !location.startsWith('node:') && !isInSimulator(location));
}

/**
 * Whether an error is a bug of the simulator. The errors that it gives to programs on purpose have a code.
 */
export function isSimulatorBug(error: unknown): boolean {
  if (!(error instanceof Error) || 'code' in error) return false;
  const [innermost] = listLocations(error);
  return innermost !== undefined && isInSimulator(innermost);
}

/** Whether Node.js has called `node:vm` for its own ends, as its web streams do. */
export function isInternalUseOfVm(site: CallSite): boolean {
  const caller = listLocations(site).find(
    (location) => !isInSimulator(location) && !location.startsWith('node:vm:'),
  );
  return caller?.startsWith('node:') ?? false;
}
