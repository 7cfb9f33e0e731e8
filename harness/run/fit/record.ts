/** Simulates the tuning trials of a fit once, and keeps what a search needs to replay them. */

import { setImmediate as turn } from 'node:timers/promises';
import type { Ms } from '../../base/model.ts';
import { findMin, sumBy } from '../../base/stats/arrays.ts';
import { splitByIncarnation } from '../../judge/candidates/fresh.ts';
import { derivePeriodicCheckPhase } from '../../judge/candidates/monitor.ts';
import type { IncarnationHeartbeats } from '../../judge/candidates/replay.ts';
import { resolveAllowance } from '../../judge/scoring/allowance.ts';
import { findDetectionHorizon, type PairScoringContext } from '../../judge/scoring/observation.ts';
import { buildObserverPeerPairs } from '../../judge/scoring/pairs.ts';
import { buildScoringScope } from '../../judge/scoring/scope.ts';
import { getPlannedScoredSpans } from '../../judge/scoring/truth.ts';
import { toReplayableLife } from '../../judge/tuning/heartbeats.ts';
import {
  countTuningCrashes,
  type HeartbeatRange,
  type ObservedSpan,
  type TuningCrash,
  type TuningRecording,
  type TuningScenario,
  withAssumedCrashes,
} from '../../judge/tuning/search/recording.ts';
import { getTrialLookups } from '../../trace/lookups.ts';
import { intersectSpans, type TimeSpan } from '../../trace/timeline.ts';
import type { RecordedTrial } from '../../trace/trace.ts';
import { getHeartbeatBuffer } from '../../trace/trial-recorder.ts';
import { simulateTrial } from '../cluster/simulated/simulate.ts';
import { countTrialHeartbeats } from './exposure.ts';
import type { TuningTrials } from './tuning-plan.ts';

/** The blocks of time from which a scenario's confidence interval is estimated. */
const BLOCKS_PER_SCENARIO = 64;

/** From this many heartbeats on, they are packed into a quarter of the memory, which slows each replay. */
const MIN_HEARTBEATS_TO_PACK = 20_000_000;

/** @param planned simulated scenarios with the heartbeat interval `interval` */
export async function recordTuningTrials(
  planned: readonly TuningTrials[],
  interval: Ms,
  stop: AbortSignal,
): Promise<TuningRecording> {
  if (planned.length === 0) return { interval, scenarios: [], rounds: [] };
  const roundCount = findMin(planned.map(({ trials }) => trials.length));
  const rounds = Array.from({ length: roundCount }, (): HeartbeatRange[] => []);
  const heartbeats = sumBy(planned, ({ trials, planOf }) => trials.length * countTrialHeartbeats(planOf(0)));
  const shouldPack = heartbeats >= MIN_HEARTBEATS_TO_PACK;
  const scenarios: TuningScenario[] = [];
  for (const [index, { name, trials, planOf, variant, checks, scenario }] of planned.entries()) {
    const observedTime = new Array<Ms>(BLOCKS_PER_SCENARIO).fill(0);
    const hasThresholds = !variant && checks.thresholds.length > 0;
    let maxPairsPerFault = 1;
    let memory: SharedArrayBuffer | undefined;
    for (const trialIndex of trials) {
      // Yield to the event loop, so that a signal can be handled.
      await turn();
      const trial = await simulateTrial(planOf(trialIndex), {
        stopped: () => stop.aborted,
        reached: () => undefined,
        memory,
      });
      stop.throwIfAborted();
      const pairs = buildObserverPeerPairs(trial);
      const scope = buildScoringScope(trial, pairs, getPlannedScoredSpans(trial));
      maxPairsPerFault = Math.max(maxPairsPerFault, scope.maxPairsPerFault);
      const round = rounds[Math.floor((trialIndex * roundCount) / trials.length)]!;
      for (const [i, { observation, fresh }] of pairs.entries()) {
        const view = scope.views[i]!;
        const { senderStalls, observerStalls, blocked } = view.truth;
        const observed = splitIntoBlocks(view.time!.observedTime, trial);
        for (const { from, until, block } of observed) observedTime[block]! += until - from;
        const end = Math.min(trial.end.end, observation.until);
        for (const life of splitByIncarnation(observation.link, fresh, end)) {
          round.push({
            life: toReplayableLife(copyColumns(life), 0, shouldPack),
            from: 0,
            to: life.at.length,
            scenario: index,
            checkPhase: derivePeriodicCheckPhase(trial.plan, life.link),
            clockFaults: getTrialLookups(trial).clocks,
            observed,
            crashes: variant ? [] : findCrashOfLife(life, view),
            gapFaults: hasThresholds ? { senderStalls, observerStalls, blocked } : undefined,
          });
        }
      }
      memory = getHeartbeatBuffer(trial);
    }
    const allowance = resolveAllowance(planOf(0))!.afterFirstHeartbeat!;
    const passes = scenario.recording?.counts === 'first pass' ? 1 : scenario.recording?.passes;
    scenarios.push({ name, variant, passes, observedTime, maxPairsPerFault, allowance });
  }
  const recording = { interval, scenarios, rounds };
  return countTuningCrashes(recording) > 0 ? recording : withAssumedCrashes(recording);
}

/** The next trial overwrites the buffer of this one. */
function copyColumns(life: IncarnationHeartbeats): IncarnationHeartbeats {
  return { ...life, at: life.at.slice(), seq: life.seq.slice(), sentAt: life.sentAt.slice() };
}

/** Cuts spans at the edges of equal blocks, on an axis on which the trials follow each other without warm-ups. */
function splitIntoBlocks(spans: readonly TimeSpan[], { plan }: RecordedTrial): ObservedSpan[] {
  const { trialIndex, scenario, end } = plan;
  const blocksPerTrial = BLOCKS_PER_SCENARIO / scenario.trials;
  const findEdge = (block: number): Ms =>
    scenario.warmup + (block / blocksPerTrial - trialIndex) * (end - scenario.warmup);
  const first = Math.floor(trialIndex * blocksPerTrial);
  const parts: ObservedSpan[] = [];
  for (let block = first; block < BLOCKS_PER_SCENARIO && findEdge(block) < end; block++) {
    const inBlock = intersectSpans(spans, [{ from: findEdge(block), until: findEdge(block + 1) }]);
    parts.push(...inBlock.map(({ from, until }) => ({ from, until, block })));
  }
  return parts;
}

function findCrashOfLife({ at, sentAt }: IncarnationHeartbeats, view: PairScoringContext): TuningCrash[] {
  const firstSent = sentAt[0]!;
  const crashed = view.time!.crashed.find(({ from, until }) => from <= firstSent && firstSent <= until);
  if (!crashed) return [];
  const horizon = findDetectionHorizon(view, crashed);
  const row = at.findLastIndex((arrival) => arrival < horizon);
  return row < 0 ? [] : [{ row, at: crashed.until, horizon }];
}
