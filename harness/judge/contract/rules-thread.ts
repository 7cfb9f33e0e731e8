/** The entry point of the thread in which `flatline detectors check` judges the rules. */

import type { MessagePort } from 'node:worker_threads';
import type { Candidate } from '../../base/model/candidate.ts';
import type { Ms } from '../../base/model/cluster.ts';
import { containTask } from '../../base/side-effects/contain.ts';
import { type ErrorDetails, FlatlineError } from '../../base/util/errors.ts';
import { loadDetector } from '../../candidates/loading/load.ts';
import { CheckedDetector, type RuleVerdict } from './checked-detector.ts';
import { judgeContractRules } from './judge-rules.ts';
import { judgeTimerOwner } from './judge-simulated.ts';

export interface ContractThreadTask {
  readonly candidate: Candidate;
  readonly interval: Ms | undefined;
  /** The port to which the thread posts each `ContractCheckProgress`. */
  readonly progress: MessagePort;
}

/**
 * The answer of the thread that checks a detector's contract. An error is returned as plain data, because it
 * would lose its code between threads.
 */
export type ContractThreadOutcome = { readonly verdicts: RuleVerdict[] } | { readonly failure: ErrorDetails };

export default async function judgeRules({
  candidate,
  interval,
  progress,
}: ContractThreadTask): Promise<ContractThreadOutcome> {
  try {
    return await containTask(async () => {
      const detector = await CheckedDetector.load(candidate);
      const judgeByReplay = (): RuleVerdict[] =>
        judgeContractRules(detector, interval, (state) => progress.postMessage(state));
      const definition = await loadDetector(candidate);
      if (!definition.monitor) return { verdicts: judgeByReplay() };
      return { verdicts: await judgeTimerOwner(definition, candidate, interval, judgeByReplay) };
    });
  } catch (error) {
    if (error instanceof FlatlineError) return { failure: error.details };
    throw error;
  }
}
