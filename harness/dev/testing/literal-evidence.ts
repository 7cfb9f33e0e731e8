/** Builds `Evidence` from plain data, for tests whose expected estimates are computed by hand. */
import type { Ms } from '../../base/model/cluster.ts';
import { sum } from '../../base/stats/arrays.ts';
import type { TimeBlockSeries } from '../../base/stats/blocks.ts';
import { Rng } from '../../base/stats/random.ts';
import { packCrashOutcomes } from '../../base/stats/restricted-mean.ts';
import type { CrashOutcome } from '../../base/stats/survival.ts';
import { CrashDetectionTally, EventDetectionTally } from '../../judge/scoring/aggregation/events.ts';
import type { Evidence } from '../../judge/scoring/aggregation/evidence.ts';
import { ZERO_CANDIDATE_SUMS, ZERO_FALSE_POSITIVE_COUNTS } from '../../judge/scoring/aggregation/sums.ts';
import { LatenessTally } from '../../judge/scoring/overhead/lateness.ts';

export function buildTestEvidence(overrides: Partial<Evidence> = {}): Evidence {
  const noEvents = new EventDetectionTally().events();
  return {
    ...ZERO_CANDIDATE_SUMS,
    crashes: new CrashDetectionTally().crashes(),
    firstCrashes: packCrashOutcomes([]),
    unreachable: noEvents,
    retrust: noEvents,
    downtimes: noEvents,
    outages: noEvents,
    stretches: [],
    maxPairsPerFault: 1,
    longestPersistent: 0,
    lateness: new LatenessTally(),
    stateBytes: undefined,
    random: new Rng(1),
    ...overrides,
  };
}

/** Builds one observer's outcome for a crash. By default, the crash is detected after `time`. */
export function buildTestCrashOutcome(time: Ms, overrides: Partial<CrashOutcome> = {}): CrashOutcome {
  return { crash: 'n1.0', kind: 'detected', time, already: false, wavered: false, ...overrides };
}

/**
 * Builds evidence from crashes.
 * @param crashes for each crash, one observer's outcome or a list of outcomes
 */
export function buildCrashEvidence(
  crashes: readonly (CrashOutcome | readonly CrashOutcome[])[],
  overrides: Partial<Evidence> = {},
): Evidence {
  const events = crashes.map((views) => [views].flat());
  const tally = new CrashDetectionTally();
  for (const views of events) tally.add(views);
  return buildTestEvidence({
    crashes: tally.crashes(),
    firstCrashes: packCrashOutcomes(events),
    ...overrides,
  });
}

/**
 * Builds evidence of false positives in one-second blocks.
 * @param count the number of false positives in each block. By default, each lasts 50 ms.
 */
export function buildFalsePositiveEvidence(
  count: readonly number[],
  overrides: Partial<TimeBlockSeries> = {},
): Evidence {
  const stretch: TimeBlockSeries = {
    count,
    observedTime: count.map(() => 1000),
    suspected: count.map((events) => 50 * events),
    ...overrides,
  };
  return buildTestEvidence({
    stretches: [stretch],
    blocks: count.length,
    falsePositives: { ...ZERO_FALSE_POSITIVE_COUNTS, clean: sum(count) },
    observedTime: sum(stretch.observedTime),
    reachable: sum(stretch.observedTime),
    suspected: sum(stretch.suspected),
    suspectedReachable: sum(stretch.suspectedReachable ?? stretch.suspected),
  });
}
