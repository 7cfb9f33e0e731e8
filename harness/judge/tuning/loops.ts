/** Loads the hot loops that replay heartbeats. */
import { importSeparateInstance } from '../../base/util/modules.ts';
import { importReplayClassCopy } from '../../candidates/loading/load.ts';
import type * as curves from './curve.ts';
import type { ReplayLoopClasses } from './task.ts';

/**
 * Imports a separate instance of the replay loops for each detector. V8 optimises a call site for the classes
 * that it has seen, so a shared loop becomes megamorphic and several times slower. All of `curve.ts` is
 * loaded again each time, so keep that file small.
 */
export async function loadReplayLoops(detector: string): Promise<ReplayLoopClasses> {
  const { TradeoffCurveAccumulator } = await importSeparateInstance<typeof curves>(
    './curve',
    import.meta.url,
    detector,
  );
  return { TradeoffCurveAccumulator, Replay: await importReplayClassCopy(detector) };
}
