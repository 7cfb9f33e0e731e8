/** Shows the progress of live trials. They take minutes, so a log also gets the start and end of each. */

import { selectClusterForPattern } from '../../../base/model/candidate.ts';
import type { HeartbeatOrigin, Ms } from '../../../base/model/cluster.ts';
import type { PlannedScenario } from '../../../base/model/planned-scenario.ts';
import type { TrialPlan } from '../../../base/model/trial-plan.ts';
import { describeTrialForProgress } from '../../../base/progress.ts';
import { KERNEL_NETWORK_ENGINE } from '../../../base/subject.ts';
import { escapeToSingleLine } from '../../../base/util/escape.ts';
import { formatDuration } from '../../../base/util/format-time.ts';
import { pluralize } from '../../../base/util/text.ts';
import type { TracedScenarioRun } from '../../../trace/trace.ts';
import { describeActiveFault, summarizeTrialFaults } from '../fault-now.ts';
import type { Terminal } from '../terminal.ts';
import { type ProgressDisplay, ProgressLine } from './line.ts';
import { describeLongRun } from './long-run.ts';
import { formatEarlyStop, formatTrialOutcome, formatTrialTitle } from './trial-text.ts';

const MAX_ENGINE_LINE_CHARS = 80;

interface LiveTrial {
  readonly title: string;
  readonly scenario: PlannedScenario;
  readonly plan: TrialPlan;
}

export function createLiveProgress(
  scenarios: readonly PlannedScenario[],
  terminal: Terminal,
): ProgressDisplay {
  const trials = new Map(scenarios.flatMap(listLiveTrials).map((trial) => [trial.title, trial]));
  const unfinished = new Set(trials.values());
  /** The start of each running trial, the oldest first. */
  const running = new Map<LiveTrial, Ms>();
  const skipped = new Set<string>();
  let started = false;
  const line = new ProgressLine(terminal, () => {
    const count = `${trials.size - unfinished.size} of ${pluralize(trials.size, 'live trial')} done`;
    const [oldest] = running;
    return oldest ? `${count}, ${running.size} running; ${describeRunningTrial(...oldest)}` : count;
  });
  /** A scenario that was skipped or ended early leaves trials that will never run. */
  const dropRemainingTrials = (scenarioTitle: string): void => {
    for (const trial of unfinished) {
      if (trial.scenario.title !== scenarioTitle || running.has(trial)) continue;
      unfinished.delete(trial);
      trials.delete(trial.title);
    }
  };
  return {
    log: line.log,
    step: line.showStep,
    recording: (folder, engine, cluster) => {
      if (started) return;
      started = true;
      line.log(formatEngine(engine, cluster));
      line.logDetail(`recording to ${escapeToSingleLine(folder)}`);
      line.logDetail('starting processes');
      if (line.isOnScreen) line.start();
    },
    estimated: (wallTime) => {
      for (const text of describeLongRun(wallTime, scenarios, terminal.args)) line.log(text);
    },
    begun: (info) => {
      const trial = trials.get(formatTrialTitle(info));
      if (trial) running.set(trial, performance.now());
      const parts = [formatDuration(info.length), trial && summarizeTrialFaults(trial.plan)].filter(Boolean);
      line.logDetail(`▸ ${formatTrialTitle(info)}: ${parts.join(', ')}`);
    },
    ended: (info, how, why) => {
      const trial = trials.get(formatTrialTitle(info));
      if (trial) {
        running.delete(trial);
        unfinished.delete(trial);
      }
      if (how === 'skipped') skipped.add(info.scenario);
      if (how === 'failed') line.logFailure(formatTrialOutcome(info, how, why));
      else line.logDetail(formatTrialOutcome(info, how, why));
    },
    judged: (ended) => {
      const { title } = ended.scenario;
      dropRemainingTrials(title);
      if (ended.kind !== 'skipped' || !skipped.has(title)) line.logVerdict(ended);
    },
    cutShort: (scenario, stop, reproduceCommand) => {
      dropRemainingTrials(scenario);
      line.log(formatEarlyStop(scenario, stop, reproduceCommand));
    },
    judging: () => {
      line.stop();
      line.showStep('scoring');
    },
    close: async () => line.stop(),
  };
}

/** Leaves out the trials of a system's model, which are simulated and finish almost at once. */
function listLiveTrials(scenario: PlannedScenario): LiveTrial[] {
  return scenario.trials
    .map(scenario.planOf)
    .filter(({ pattern }) => selectClusterForPattern(scenario.cluster, pattern) !== 'simulated')
    .map((plan) => ({ title: formatTrialTitle(describeTrialForProgress(scenario, plan)), scenario, plan }));
}

function describeRunningTrial({ title, plan }: LiveTrial, start: Ms): string {
  const now = performance.now() - start;
  const secondsLeft = Math.ceil(Math.max(0, plan.end - now) / 1000);
  return [`${title}: ${secondsLeft} s left`, describeActiveFault(plan, now)].filter(Boolean).join(', ');
}

function formatEngine({ name, origin }: TracedScenarioRun['engine'], cluster: HeartbeatOrigin): string {
  const isNetwork = name.startsWith('toxiproxy ') || name === KERNEL_NETWORK_ENGINE;
  const label = cluster === 'real' && !isNetwork ? 'programs' : 'network';
  const line = `${label}: ${name} (${origin})`;
  // The origin of a Toxiproxy from the cache fills two lines. The report and `flatline doctor` still show it.
  return label === 'network' && line.length > MAX_ENGINE_LINE_CHARS ? `${label}: ${name}` : line;
}
