/** The loops over heartbeats, in a copy for each detector. Keep other code out of `curve.ts`. */
import { importCopy } from '../../base/util/modules.ts';
import { replayLoop } from '../candidates/load.ts';
import type * as curves from './curve.ts';
import type { Loops } from './task.ts';

export async function loopsFor(detector: string): Promise<Loops> {
  const { Curve } = await importCopy<typeof curves>('./curve', import.meta.url, detector);
  return { Curve, Replay: await replayLoop(detector) };
}
