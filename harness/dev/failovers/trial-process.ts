/**
 * The child process that runs and scores one failover trial. It scores at the lowest priority, so that it
 * takes no CPU time from the trial of another system.
 */
import { constants, setPriority } from 'node:os';
import { join } from 'node:path';
import { getCancelSignal, getOneMessage, sendMessage } from 'execa';
import { getErrorMessage } from '../../base/util/errors.ts';
import { packageRoot } from '../../base/util/host.ts';
import { run } from '../../index.ts';
import type { ScenarioInput } from '../../run/scenario/schema.ts';
import { extractTrialMeasurements, type FailoverTrialResult } from './data.ts';
import { FAILOVER_PACE_MS } from './products.ts';

export interface FailoverTrialRequest {
  readonly system: string;
  readonly scenario: ScenarioInput;
  readonly seed: number;
}

export type FailoverTrialOutcome = Pick<FailoverTrialResult, 'date' | 'lostWrites' | 'failovers'>;

export type FailoverTrialMessage =
  | { readonly kind: 'measuring'; readonly isMeasuring: boolean }
  | { readonly kind: 'scored'; readonly outcome: FailoverTrialOutcome; readonly folder: string }
  | { readonly kind: 'failed'; readonly reason: string };

/** Sends a message to the parent. If the parent has exited, the cancel signal already stops the trial. */
function send(message: FailoverTrialMessage): Promise<void> {
  return sendMessage(message as never).catch(() => undefined);
}

async function runAndScore(request: FailoverTrialRequest, signal: AbortSignal): Promise<void> {
  const { json, folder } = await run({
    ...request,
    trials: 1,
    jobs: 1,
    pace: FAILOVER_PACE_MS,
    signal,
    // The logs explain why a system behaved as it did. `flatline report` can render the run later.
    out: join(packageRoot(), '.flatline'),
    keepLogs: true,
    reporters: [],
    onProgress: ({ event }) => {
      if (event === 'trial-started') void send({ kind: 'measuring', isMeasuring: true });
      if (event !== 'trial-ended') return;
      void send({ kind: 'measuring', isMeasuring: false });
      setPriority(constants.priority.PRIORITY_LOW);
    },
  });
  const { rows, invalid } = json.scenarios[0]!;
  if (invalid.length > 0) throw new Error(`the trial in ${folder} is invalid: ${invalid.join('; ')}`);
  const outcome = { date: json.startedAt.slice(0, 10), ...roundNumbers(extractTrialMeasurements(rows[0]!)) };
  if (outcome.failovers.some(({ outage, downtime }) => outage && !downtime))
    throw new Error(`the trial in ${folder} has writes, but no write downtime`);
  await send({ kind: 'scored', outcome, folder: folder! });
}

function roundNumbers<T>(value: T): T {
  const text = JSON.stringify(value, (_, field: unknown) =>
    typeof field === 'number' ? Math.round(field) : field,
  );
  return JSON.parse(text) as T;
}

try {
  const request = (await getOneMessage()) as unknown as FailoverTrialRequest;
  await runAndScore(request, await getCancelSignal());
} catch (error) {
  await send({ kind: 'failed', reason: getErrorMessage(error) });
}
