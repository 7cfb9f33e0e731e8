/** The rule that a detector's memory is bounded. It needs a thread, so only `detectors check` has it. */
import { extname } from 'node:path';
import { Piscina } from 'piscina';
import { messageWithSourceLocation } from '../../base/util/error-place.ts';
import type { DetectorMeasurementRequest } from '../bench/memory.ts';
import type { RuleVerdict } from './checked-detector.ts';
import type { MemoryGrowth } from './growth-thread.ts';
import { INTERRUPTED_REASON } from './verdicts.ts';

const BOUNDED_MEMORY_RULE = 'uses a bounded amount of memory';

const thread = new Piscina<DetectorMeasurementRequest, MemoryGrowth | undefined>({
  filename: new URL(`./growth-thread${extname(import.meta.url)}`, import.meta.url).href,
  minThreads: 0,
  maxThreads: 1,
  idleTimeout: 1000,
});

/** Returns the broken rule, or undefined if the detector's memory levels off. */
export async function findMemoryViolation(
  request: DetectorMeasurementRequest,
  stop: AbortSignal,
): Promise<RuleVerdict | undefined> {
  let growth: MemoryGrowth | undefined;
  try {
    growth = await thread.run(request, { signal: stop });
  } catch (error) {
    if (stop.aborted) return { sentence: BOUNDED_MEMORY_RULE, notJudged: INTERRUPTED_REASON };
    const what = `an error stopped the check, whose input has many losses: ${messageWithSourceLocation(error)}`;
    return { sentence: BOUNDED_MEMORY_RULE, broken: { what } };
  }
  if (!growth) return undefined;
  const megabytes = Number((growth.bytes / 1e6).toPrecision(2));
  const count = growth.count.toLocaleString('en-US');
  const { what, fix } =
    growth.of === 'heartbeats'
      ? {
          what: `the memory for one peer grew by ${megabytes} MB in ${count} heartbeats`,
          fix: 'Drop old samples, as RunningWindow does. Return the size of a window of over a million heartbeats from `memory`.',
        }
      : {
          what: `the memory that all peers share grew by ${megabytes} MB while ${count} peers came and went`,
          fix: 'Remove a peer from shared maps and lists once it has been silent for long.',
        };
  return {
    sentence: BOUNDED_MEMORY_RULE,
    broken: {
      what: `${what}, and did not level off`,
      fix: `${fix} To accept the growth, pass --allow-unbounded-memory.`,
    },
  };
}
