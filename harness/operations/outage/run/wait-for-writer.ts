/** Waits for a cluster that is still starting, if its writer must connect to learn where to write. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Ms } from '../../../base/model/cluster.ts';
import { FlatlineError } from '../../../base/util/errors.ts';
import { formatDuration } from '../../../base/util/format-time.ts';
import { suggestFixForUnhealthyAddress } from './unhealthy-advice.ts';
import { ClusterUnavailableError, FIRST_WRITE_NOTICE_DELAY_MS, type OutageWriter } from './writer.ts';

const CONNECT_RETRY_INTERVAL_MS: Ms = 200;

interface WriterWaitOptions {
  readonly write?: string | undefined;
  readonly limit: Ms;
  readonly stop: AbortSignal;
  say(line: string): void;
}

/** Calls `create` until the cluster is available, or throws once `limit` has passed. */
export async function waitForOutageWriter(
  create: () => Promise<OutageWriter>,
  { write = '', limit, stop, say }: WriterWaitOptions,
): Promise<OutageWriter> {
  const from = performance.now();
  let hasNotified = false;
  for (;;) {
    try {
      return await create();
    } catch (error) {
      if (!(error instanceof ClusterUnavailableError)) throw error;
      const waited = performance.now() - from;
      if (waited > limit)
        throw new FlatlineError(
          'invalid-run',
          `the cluster did not become healthy within ${formatDuration(limit)}, so no fault was injected: ${error.message}`,
          { where: 'flag --write', fix: suggestFixForUnhealthyAddress(write, error.message) },
        );
      if (!hasNotified && waited > FIRST_WRITE_NOTICE_DELAY_MS) {
        say(`no write has succeeded yet: ${error.message}`);
        hasNotified = true;
      }
    }
    await sleep(CONNECT_RETRY_INTERVAL_MS, undefined, { signal: stop });
  }
}
