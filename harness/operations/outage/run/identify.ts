/** Asks the measured server what it is, for the top of the report. */
import type { Ms } from '../../../base/model/cluster.ts';
import type { OutageWriter } from './writer.ts';

/** A judgement call: the cluster is healthy at this point, and the first fault waits for the answer. */
const IDENTIFY_TIMEOUT_MS: Ms = 3000;

/**
 * Returns the name and version of the server, or undefined if it does not tell. That is no error, because an
 * account that may write need not be allowed to ask.
 */
export async function identifyServer(writer: OutageWriter, stop: AbortSignal): Promise<string | undefined> {
  const signal = AbortSignal.any([stop, AbortSignal.timeout(IDENTIFY_TIMEOUT_MS)]);
  return writer.identify?.(signal).catch(() => undefined);
}
