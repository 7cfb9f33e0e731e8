/** Saves a reduced trial as a scenario file, and verifies the file with the command that reports print. */
import { rmSync } from 'node:fs';
import { relative } from 'node:path';
import type { Ms } from '../../base/model/cluster.ts';
import { type ChaosBounds, CONNECTION_RULE_NAMES } from '../../base/model/rules.ts';
import type { TrialPlan } from '../../base/model/trial-plan.ts';
import type { ShrunkFailure } from '../../base/result/shrunk.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { writeFilesAtomically } from '../../base/util/files.ts';
import {
  LIVE_CAPABILITIES,
  REAL_SYSTEM_CAPABILITIES,
  SIMULATED_CAPABILITIES,
} from '../cluster/capabilities.ts';
import { InapplicableScenarioError } from '../scenario/inapplicable.ts';
import { loadScenario } from '../scenario/load.ts';
import type { ScenarioOverrides } from '../scenario/overrides.ts';
import { type FailedTrial, findSameViolation } from './reduce.ts';
import type { TrialReplayer } from './replayer.ts';
import { formatReplayScenario } from './scenario-file.ts';
import { buildSubjectOverrides } from './subject.ts';
import { createViolationFinder } from './violations.ts';

type SavedReplay = Pick<ShrunkFailure, 'why' | 'yaml' | 'file' | 'replay' | 'replayLive' | 'whyNotLive'>;

/**
 * Writes the scenario file, loads it as `flatline run` would, and runs it. Leaves no file and returns
 * undefined if the scenario does not fail in the same way.
 */
export async function saveVerifiedScenario(
  { plan, violation }: FailedTrial,
  { folder, name }: { readonly folder: string; readonly name: string },
  replayer: TrialReplayer,
): Promise<SavedReplay | undefined> {
  const { candidate, rule, bounds = plan.chaos!.bounds } = violation;
  const subject = await buildSubjectOverrides(candidate, plan.scenario.heartbeat.interval);
  const failure = rule === 'error' ? 'fails with an error' : `violates the rule “${rule}”`;
  const description = `${candidate.label} ${failure}.`;
  for (const duration of listDurations(plan, bounds, rule)) {
    const yaml = formatReplayScenario(plan, { description, bounds, subject, duration });
    const file = relative('.', writeFilesAtomically(folder, { [name]: yaml })[0]!);
    let why: string | undefined;
    try {
      const loaded = await loadScenario(file, SIMULATED_CAPABILITIES, subject);
      // The trial of a system's model comes before that of the system.
      const outcome = await replayer.replay(loaded.planOf(loaded.trials.at(-1)!));
      why = findSameViolation(outcome, violation, await createViolationFinder(loaded));
      if (why !== undefined)
        return { why, yaml, file, replay: loaded.again, ...(await planLiveReplay(file, subject)) };
    } finally {
      if (why === undefined) rmSync(file, { force: true });
    }
  }
  return undefined;
}

/**
 * Returns ever longer durations: a short one for a rule that has no bound, the time that the bounds need after
 * the faults, and that of the search.
 */
function listDurations(
  { chaos, end, scenario }: TrialPlan,
  { detection, recovery }: ChaosBounds,
  rule: ShrunkFailure['rule'],
): Ms[] {
  const faultsEnd = Math.max(0, ...chaos!.faults.map(({ at, for: length = 0 }) => at + length));
  const hasBound = !CONNECTION_RULE_NAMES.some((name) => name === rule);
  const needed = (hasBound ? [recovery] : [detection, recovery]).map(
    (tail) => 1000 * Math.ceil((faultsEnd + tail + detection) / 1000),
  );
  const searched = end - scenario.warmup;
  return [...needed.filter((duration) => duration < searched), searched];
}

async function planLiveReplay(
  file: string,
  subject: ScenarioOverrides,
): Promise<Pick<ShrunkFailure, 'replayLive' | 'whyNotLive'>> {
  try {
    const capabilities = subject.systems ? REAL_SYSTEM_CAPABILITIES : LIVE_CAPABILITIES;
    return { replayLive: (await loadScenario(file, capabilities, subject)).again };
  } catch (error) {
    if (!(error instanceof FlatlineError)) throw error;
    const reason = error instanceof InapplicableScenarioError ? error.reason : error.message;
    // The advice after a semicolon is for the author of a scenario.
    return { whyNotLive: reason.split('; ', 1)[0]! };
  }
}
