/** Judges a monitor or an observer for `flatline detectors check`: by replay where that is exact, and by simulation. */

import { DEFAULT_CHECK_INTERVAL_MS, type DetectorDefinition } from '../../base/detector.ts';
import type { Candidate } from '../../base/model/candidate.ts';
import type { Ms } from '../../base/model/cluster.ts';
import { messageWithSourceLocation } from '../../base/util/error-place.ts';
import {
  DetectorRefusal,
  InexactReplayRefusal,
  refuseSharedState,
} from '../../candidates/monitors/refusal.ts';
import { findRehearsalCeiling, findReplayability } from '../../candidates/observers/candidate.ts';
import { listRehearsedPeers, Rehearsal } from '../../candidates/observers/rehearsal.ts';
import { hostTurns } from '../../candidates/observers/virtual-observer.ts';
import { NO_FAILURE_RULE, type RuleVerdict } from './checked-detector.ts';
import { PREREQUISITE_RULES, RULES_OF_DEADLINES } from './clause.ts';
import { PROBED_INTERVALS } from './index.ts';
import {
  BASIC_SIMULATED_RULES,
  FURTHER_SIMULATED_RULES,
  type SimulatedRule,
  type SimulatedSubject,
} from './simulated-rules.ts';
import { evaluateClause } from './verdicts.ts';

const CHECKED_PEERS = 3;
const SETTLING_INTERVALS = 20;

/**
 * @param judgeByReplay judges the rules of detectors with deadlines
 * @throws if the detector can be neither replayed nor simulated
 */
export async function judgeTimerOwner(
  definition: DetectorDefinition,
  candidate: Candidate,
  interval: Ms | undefined,
  judgeByReplay: () => RuleVerdict[],
): Promise<RuleVerdict[]> {
  const judge = new SimulatedJudge(definition, candidate);
  const { params } = candidate;
  const replay = await findReplayability({
    definition,
    params,
    interval: interval ?? DEFAULT_CHECK_INTERVAL_MS,
  });
  const replayed = replay.kind === 'inexact' ? replay.why : tryReplay(judgeByReplay);
  if (typeof replayed === 'string') {
    const simulated = await hostTurns(() => judge.judgeAll(interval, () => true));
    return [...simulated, { sentence: RULES_OF_DEADLINES, notJudged: `the detector ${replayed}` }];
  }
  if (replayed.some(({ broken, notJudged }) => broken ?? notJudged)) return replayed;
  // A replay has one peer, so it cannot show how the peers of an observer affect each other.
  const isWanted = (rule: SimulatedRule): boolean =>
    rule.needsSimulation || definition.observer !== undefined;
  const simulated = await hostTurns(() => judge.judgeAll(interval, isWanted));
  return keepLastOfEachRule([...replayed, ...simulated.filter(({ broken }) => broken)]);
}

function keepLastOfEachRule(verdicts: readonly RuleVerdict[]): RuleVerdict[] {
  return [...new Map(verdicts.map((verdict) => [verdict.sentence, verdict])).values()];
}

/** Returns the verdicts, or what the detector does that no replay can follow. */
function tryReplay(judgeByReplay: () => RuleVerdict[]): RuleVerdict[] | string {
  try {
    return judgeByReplay();
  } catch (error) {
    const { cause } = error as Error;
    if (cause instanceof InexactReplayRefusal) return cause.behaviour;
    throw error;
  }
}

class SimulatedJudge {
  readonly #definition: DetectorDefinition;
  readonly #candidate: Candidate;
  #rehearsals: Rehearsal[] = [];

  constructor(definition: DetectorDefinition, candidate: Candidate) {
    this.#definition = definition;
    this.#candidate = candidate;
  }

  /** Without an interval, the rules are judged at the first one that the detector's timeout fits. */
  judgeAll(interval: Ms | undefined, isWanted: (rule: SimulatedRule) => boolean): RuleVerdict[] {
    const subjects = (interval === undefined ? PROBED_INTERVALS : [interval]).map((each) =>
      this.#prepare(each),
    );
    const fitting = subjects.find((subject) =>
      BASIC_SIMULATED_RULES.every((rule) => !this.#judge(rule, subject).broken),
    );
    const basic = BASIC_SIMULATED_RULES.filter(isWanted).map((rule) =>
      this.#judge(rule, fitting ?? subjects[0]!),
    );
    const further = FURTHER_SIMULATED_RULES.filter(isWanted).map(
      (rule): RuleVerdict =>
        fitting
          ? this.#judge(rule, fitting)
          : { sentence: rule.sentence, notJudged: 'another rule is broken' },
    );
    // One error breaks the same rule in every rehearsal.
    return keepLastOfEachRule([...basic, ...further]);
  }

  #judge({ sentence, check }: SimulatedRule, subject: SimulatedSubject): RuleVerdict {
    this.#rehearsals = [];
    const verdict = evaluateClause({ sentence, check: () => check(subject) });
    const failure = this.#rehearsals.find((rehearsal) => rehearsal.failure)?.failure;
    if (!failure) return verdict;
    const { error } = failure;
    if (!(error instanceof DetectorRefusal))
      return {
        sentence: NO_FAILURE_RULE,
        broken: { what: `throws an error: ${messageWithSourceLocation(error)}` },
      };
    if (error.message !== refuseSharedState().message)
      throw error.about(this.#candidate.label, this.#candidate.file);
    return { sentence: PREREQUISITE_RULES.noSharedState, broken: { what: error.message, fix: error.fix! } };
  }

  #prepare(interval: Ms): SimulatedSubject {
    const configuration = { definition: this.#definition, params: this.#candidate.params, interval };
    const ceiling = findRehearsalCeiling(configuration);
    const start: SimulatedSubject['start'] = (options) => {
      const rehearsal = new Rehearsal(configuration, {
        peers: listRehearsedPeers(CHECKED_PEERS),
        seed: 0,
        ...options,
      });
      this.#rehearsals.push(rehearsal);
      rehearsal.run(ceiling, () => rehearsal.peers.every((peer) => rehearsal.isTrusted(peer)));
      rehearsal.run(SETTLING_INTERVALS * interval);
      return rehearsal;
    };
    return { interval, ceiling, start };
  }
}
