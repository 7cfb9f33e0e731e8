/** Turns the input of a trace replay into the recording of a search. */
import { linkName } from '../../../base/model/cluster.ts';
import { sumBy } from '../../../base/stats/arrays.ts';
import { Rng } from '../../../base/stats/random.ts';
import { withAssumedCrashes } from '../../scoring/assumed-crashes/ranges.ts';
import { HeartbeatSlidingWindow, type ReplayableSenderLife } from '../../scoring/margins/heartbeats.ts';
import {
  countScoredHeartbeats,
  findLongestGaps,
  type HeartbeatRange,
  sumObservedTimeByBlock,
  type TuningRecording,
} from '../../scoring/margins/recording.ts';
import { defaultDetectorAllowance } from '../../scoring/trial/allowance.ts';
import { type ReplayInput, splitLifeIntoSegments } from '../replay-input.ts';

/** The number of chances that a replay has to give up early. A judgement call. */
const MAX_ROUNDS = 32;

/** Returns a recording with one scenario, because `tune` judges pooled scenarios as a whole. */
export function buildTraceRecording(input: ReplayInput, crashes?: number): TuningRecording {
  const { interval, lives, window } = input;
  const ranges = lives.flatMap((life) => listRangesOfLife(life, input));
  const scenario = {
    name: 'trace',
    observedTime: sumObservedTimeByBlock(ranges, window.blocks),
    maxPairsPerFault: 1,
    allowance: defaultDetectorAllowance(interval),
  };
  return withAssumedCrashes({ interval, scenarios: [scenario], rounds: splitIntoRounds(ranges) }, crashes);
}

function listRangesOfLife(
  life: ReplayableSenderLife,
  { window, seed, exchange }: ReplayInput,
): HeartbeatRange[] {
  const segments = splitLifeIntoSegments(life, window);
  if (segments.every(({ block }) => block === undefined)) return [];
  const rows = new HeartbeatSlidingWindow(life);
  const checkPhase = new Rng(seed, 'check phase', linkName(life.link)).float();
  return segments.map(({ from, to, block, observedTime }): HeartbeatRange => {
    const start = rows.arrival(from);
    const observed = block === undefined ? [] : [{ from: start, until: start + observedTime, block }];
    const longestGaps = observed.length > 0 ? findLongestGaps(rows.moveTo(from, to).at, observed, from) : [];
    return {
      life,
      from,
      to,
      scenario: 0,
      checkPhase,
      exchange,
      clockFaults: [],
      observed,
      crashes: [],
      longestGaps,
    };
  });
}

function splitIntoRounds(ranges: readonly HeartbeatRange[]): HeartbeatRange[][] {
  const heartbeatsPerRound = sumBy(ranges, countScoredHeartbeats) / MAX_ROUNDS;
  let heartbeatsBefore = 0;
  const rounds = Map.groupBy(ranges, (range) => {
    const round = Math.min(MAX_ROUNDS - 1, Math.floor(heartbeatsBefore / heartbeatsPerRound));
    heartbeatsBefore += countScoredHeartbeats(range);
    return round;
  });
  return [...rounds.values()];
}
