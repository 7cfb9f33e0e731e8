/** Shows how much virtual time has been simulated, and how much faster than real time. */

import { getVerdictTone } from '../../../../reports/checks/verdict-lines.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import type { PlannedScenario } from '../../../base/model/planned-scenario.ts';
import type { EndedScenario, TimedSearchProgress } from '../../../base/progress.ts';
import { sum } from '../../../base/stats/arrays.ts';
import { escapeToSingleLine } from '../../../base/util/escape.ts';
import {
  formatDuration,
  formatDurationCoarse,
  formatDurationSpaced,
} from '../../../base/util/format-time.ts';
import { pluralize } from '../../../base/util/text.ts';
import type { Terminal } from '../terminal.ts';
import { type ProgressDisplay, ProgressLine } from './line.ts';
import { formatEarlyStop, formatTrialOutcome } from './trial-text.ts';

/** The first seconds are slower than the rest, and a short run needs no estimate. */
const MIN_ESTIMATED_RUN_MS: Ms = 5000;
const MIN_ESTIMATED_SHARE = 0.03;
const MIN_REMAINING_MS: Ms = 1000;

interface CompletedTrials {
  readonly trials: number;
  readonly length: Ms;
}

export function createSimulationProgress(
  scenarios: readonly PlannedScenario[],
  terminal: Terminal,
): ProgressDisplay {
  const completedByTitle = new Map<string, CompletedTrials>();
  const getCompleted = (title: string): CompletedTrials =>
    completedByTitle.get(title) ?? { trials: 0, length: 0 };
  let count = sum(scenarios.map(({ trials }) => trials.length));
  let total = sum(scenarios.map(sumTrialLengths));
  const isTimed = scenarios.some(({ timed }) => timed);
  let start: Ms = 0;
  let completed = 0;
  let variants = 0;
  let failedScenarios = 0;
  let reached: () => Ms = () => 0;
  let started = false;
  const searches = new Map<string, TimedSearchProgress>();
  const describeSimulation = (): string => {
    const passed = reached();
    const elapsed = Math.max(1, performance.now() - start);
    const speed = Math.round(passed / elapsed);
    const remaining =
      variants === 0 && passed > MIN_ESTIMATED_SHARE * total ? (elapsed * (total - passed)) / passed : 0;
    const isWorthSaying = elapsed > MIN_ESTIMATED_RUN_MS && remaining > MIN_REMAINING_MS;
    const left = isWorthSaying ? `, about ${formatDurationCoarse(remaining)} left` : '';
    const trials = count > 1 ? `, ${completed} of ${count} trials` : '';
    const failed =
      failedScenarios > 0 && scenarios.length > 1 ? `, ${pluralize(failedScenarios, 'scenario')} failed` : '';
    // The simulated time leaves out the variants of a search, which makes the speed meaningless.
    const searched = variants > 0 ? `${pluralize(variants, 'variant')} tried` : `${speed}× real time`;
    return `simulated ${formatDurationSpaced(passed)} of ${formatDurationSpaced(total)} including warm-up${trials}${failed}, ${searched}${left}`;
  };
  const line = new ProgressLine(terminal, () =>
    isTimed ? describeSearches([...searches.values()]) : describeSimulation(),
  );
  /** A scenario that was skipped or ended early leaves trials that will never run. */
  const dropRemainingTrials = ({ scenario }: EndedScenario): void => {
    const planned = scenarios.find(({ id }) => id === scenario.id);
    if (!planned) return;
    const { trials, length } = getCompleted(planned.title);
    if (trials === planned.trials.length) return;
    count -= planned.trials.length - trials;
    total -= sumTrialLengths(planned) - length;
  };
  return {
    log: line.log,
    step: line.showStep,
    recording: (folder) => {
      if (!started) line.logDetail(`recording to ${escapeToSingleLine(folder)}`);
      started = true;
    },
    begun: () => undefined,
    ended: (trial, how, why) => {
      completed++;
      const { trials, length } = getCompleted(trial.scenario);
      completedByTitle.set(trial.scenario, { trials: trials + 1, length: length + trial.length });
      if (how === 'failed') line.logFailure(formatTrialOutcome(trial, how, why));
    },
    judged: (ended) => {
      dropRemainingTrials(ended);
      if (getVerdictTone(ended) === 'fail') failedScenarios++;
      // A suite soon ends with the same verdicts, and states each cause once.
      const isOfSuite =
        ended.scenario.virtualTime || (ended.kind === 'scored' && ended.scenario.isTimedForDetector);
      if (!isOfSuite || terminal.verbose) line.logVerdict(ended);
    },
    cutShort: (scenario, early, reproduceCommand) =>
      line.log(formatEarlyStop(scenario, early, reproduceCommand)),
    advancing: (now) => {
      const before = reached();
      reached = () => before + now();
      start ||= performance.now();
      line.start();
    },
    triedVariant: () => {
      variants++;
    },
    searching: (state) => searches.set(state.scenario, state),
    found: ({ scenario, seed, trial, row, rule, why }) => {
      line.logFailure(
        escapeToSingleLine(
          `✗ ${scenario} (seed ${seed}, trial ${trial}), ${row}: ${rule}: ${why.split('\n', 1)[0]}`,
        ),
      );
    },
    judging: () => {
      line.stop();
      line.showStep('scoring');
    },
    close: async () => line.stop(),
  };
}

function describeSearches(searches: readonly TimedSearchProgress[]): string {
  if (searches.length === 0) return 'searching';
  const elapsed = Math.max(...searches.map((search) => search.elapsed));
  const trials = pluralize(sum(searches.map((search) => search.trials)), 'trial');
  const failed = sum(searches.map(({ failedTrials }) => failedTrials));
  return `searched for ${formatDuration(elapsed)} of ${formatDuration(searches[0]!.time)}: ${trials}, ${failed} failed`;
}

/** Plans only the first trial unless the lengths differ, because a simulation can have a million trials. */
function sumTrialLengths({ trials, planOf }: PlannedScenario): Ms {
  if (trials.length === 0) return 0;
  const first = planOf(trials[0]!);
  return first.hasOwnTimes
    ? sum(trials.map((trialIndex) => planOf(trialIndex).end))
    : trials.length * first.end;
}
