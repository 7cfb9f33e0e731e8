/** flatline's own process imports the definition of a cluster, and calls its `start` to plan a run. */
import { AsyncLocalStorage } from 'node:async_hooks';
import { findLoadingScope } from '../../../base/util/loading/loading-scope.ts';
import { createTemporaryFolder } from '../../../base/util/temporary.ts';
import { installFileRedirection } from './install.ts';
import { FileOverlay } from './overlay.ts';

const overlays = new AsyncLocalStorage<FileOverlay>();
/** The overlay lasts until the process exits, like the modules that have written to it. */
let overlay: FileOverlay | undefined;

/** Runs code of a definition. Unless the run is live, that code and its callbacks change no real file. */
export function runDefinitionCode<Value>(work: () => Value): Value {
  if ((findLoadingScope()?.purpose ?? 'live') === 'live') return work();
  if (!overlay) {
    overlay = new FileOverlay(createTemporaryFolder);
    installFileRedirection({
      findOverlay: () => overlays.getStore(),
      refuse(what) {
        throw new Error(`it uses ${what}, which only a live run allows`);
      },
    });
  }
  return overlays.run(overlay, work);
}
