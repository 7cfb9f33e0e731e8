/** Compiles the parts of a browser file in the reader. Starting a compiler for each took longer than its work. */
import { PEER_EXPORTS } from '../../../base/programs/connection-setup.ts';
import { type BundleRequest, OPTIONS_EXPORT } from '../../../base/util/loading/bundle.ts';
import { compileAhead } from '../../../base/util/loading/import-bundle.ts';
import { mayExport } from './addresses/reading.ts';
import { toPartRequest, toPeerRequest } from './import-part.ts';

export async function compileBrowserParts(file: string): Promise<void> {
  // The compiler evaluates the options, and the modules that they import must not be loaded here unwatched.
  if (mayExport(file, OPTIONS_EXPORT)) return;
  await Promise.all(listLikelyRequests(file).map(compileAhead));
}

/** Judges by the source. A part that is missing here is compiled at its import. */
function listLikelyRequests(file: string): BundleRequest[] {
  const page = toPartRequest(file, 'page');
  if (mayExport(file, 'server')) return [page, toPartRequest(file, 'server')];
  const names = PEER_EXPORTS.filter((name) => mayExport(file, name));
  return names.length > 0 ? [page, toPeerRequest(file, names)] : [page];
}
