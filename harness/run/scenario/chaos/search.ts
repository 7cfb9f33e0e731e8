/** Prepares a scenario that has the key `chaos`: its bounds, its duration and its trials. */

import type { Candidate, PatternConfiguration } from '../../../base/model/candidate.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import type { PlannedScenario } from '../../../base/model/planned-scenario.ts';
import type { ChaosBounds } from '../../../base/model/rules.ts';
import type { PlannedTrials } from '../../../base/model/trial-plan.ts';
import { getPromise, isInVirtualTime } from '../../../base/subject.ts';
import { formatDuration } from '../../../base/util/format-time.ts';
import type { ResolvedRealSystems } from '../../../candidates/programs/real-systems.ts';
import { type AdaptedScenario, resolveTrialCount } from '../adapt.ts';
import type { ScenarioLoadRequest } from '../overrides.ts';
import { rejectScenarioProblems } from '../parse.ts';
import { MAX_TRIAL_MS } from '../plan.ts';
import { describeAddedTime } from '../programs/recovery-limit.ts';
import { withRecordedExcerpt } from '../recorded-network.ts';
import { rejectIfHeartbeatTooSlow } from '../requirements.ts';
import { loadCandidates, loadProtocols } from '../subjects.ts';
import { getAimWindow } from './aims.ts';
import { FAULT_WINDOW_IN_BOUNDS, resolveChaosBounds, withRecoveryLimit } from './bounds.ts';
import { getCallWindow, isCallTarget } from './call-aims.ts';
import { countLiveTrials, getLiveAimWindow } from './live-aims.ts';
import { rejectIfNothingOffered } from './offer-requirement.ts';
import { drawsFaults } from './schema.ts';
import { planDrawnTrials, planReplayedTrials } from './trials.ts';

interface ChaosSearch {
  /** The scenario with the duration that the bounds need. */
  readonly adapted: AdaptedScenario;
  /** The bounds of each configuration, by label. */
  readonly bounds: ReadonlyMap<string, ChaosBounds>;
  /** Adds the drawn faults to the trials of `adapted`, which must be valid. */
  complete(trials: PlannedTrials): Pick<PlannedScenario, 'planOf' | 'chaos'>;
}

/**
 * Returns undefined if the scenario has no key `chaos`, or no valid subject. Each configuration is judged by
 * its own bounds, and all get the same faults, which follow from the longest bounds.
 */
export async function prepareChaosSearch(
  request: ScenarioLoadRequest,
  given: AdaptedScenario,
  systems: ResolvedRealSystems | undefined,
): Promise<ChaosSearch | undefined> {
  const { chaos, heartbeat } = given.scenario;
  if (!chaos) return undefined;
  const { patterns, candidates } = await loadJudgedSubjects(request, given, systems);
  if (candidates.length === 0) return undefined;
  rejectIfNothingOffered(request, patterns);

  const unlimited: ChaosBounds[] = [];
  for (const candidate of candidates)
    unlimited.push(await resolveChaosBounds(candidate, heartbeat.interval, chaos));
  const bounds = candidates.map((candidate, i) => withRecoveryLimit(unlimited[i]!, candidate, chaos));
  const longest = findLongestBounds(bounds);
  const withDuration = (limits: ChaosBounds): AdaptedScenario =>
    withSearchDuration(request, given, limits, patterns);
  const adapted = drawsFaults(chaos)
    ? markAddedTime(withDuration(longest), withDuration(findLongestBounds(unlimited)))
    : given;

  const context = { request, adapted, patterns };
  return {
    adapted,
    bounds: new Map(candidates.map(({ label }, i) => [label, bounds[i]!])),
    complete: (trials) =>
      drawsFaults(chaos)
        ? planDrawnTrials(context, trials, longest)
        : { planOf: planReplayedTrials(context, trials) },
  };
}

/** A baseline recognises the scenario by the duration that it has without the recovery limit. */
function markAddedTime(limited: AdaptedScenario, unlimited: AdaptedScenario): AdaptedScenario {
  const scenario = { ...limited.scenario, ...describeAddedTime(unlimited.scenario, limited.scenario.phases) };
  return { ...limited, scenario, atOwnInterval: unlimited.atOwnInterval };
}

function findLongestBounds(bounds: readonly ChaosBounds[]): ChaosBounds {
  return {
    detection: Math.max(...bounds.map(({ detection }) => detection)),
    recovery: Math.max(...bounds.map(({ recovery }) => recovery)),
  };
}

/** Loads the subjects, and ignores their problems, which `loadScenario` reports. */
async function loadJudgedSubjects(
  request: ScenarioLoadRequest,
  { scenario }: AdaptedScenario,
  systems: ResolvedRealSystems | undefined,
): Promise<{ patterns: readonly PatternConfiguration[]; candidates: Candidate[] }> {
  const { patterns } = await loadProtocols(request, scenario, systems);
  const { candidates } = await loadCandidates(request, scenario, patterns, systems);
  return { patterns, candidates: candidates.filter(({ modelOf }) => modelOf === undefined) };
}

/** Makes a trial last for its faults, the recovery, and one more detection bound in which trust must hold. */
function withSearchDuration(
  { overrides, parsed }: ScenarioLoadRequest,
  adapted: AdaptedScenario,
  { detection, recovery }: ChaosBounds,
  patterns: readonly PatternConfiguration[],
): AdaptedScenario {
  const promises = patterns.map((pattern) => (pattern.kind === 'connection' ? getPromise(pattern) : 0));
  const { aim, ...stated } = adapted.scenario.chaos!;
  const isLive = !patterns.some(isInVirtualTime);
  const getVirtualWindow = (promise: Ms): Ms =>
    isCallTarget(aim) ? getCallWindow(aim, promise) : getAimWindow(promise);
  const getWindow = isLive ? getLiveAimWindow : getVirtualWindow;
  const window = aim ? getWindow(Math.max(...promises)) : FAULT_WINDOW_IN_BOUNDS * detection;
  const length = window + recovery + detection;
  // If the scenario states its own bounds, they are to blame for too long a trial, and the heartbeat is not.
  if (stated.detection === undefined && stated.recovery === undefined)
    rejectIfHeartbeatTooSlow(adapted.scenario, length, patterns);
  if (adapted.scenario.warmup + length > MAX_TRIAL_MS) {
    const bounds = `bounds of ${formatDuration(detection)} and ${formatDuration(recovery)}`;
    const message = `${bounds} make a trial longer than 24h; set a shorter \`chaos.detection\` and \`chaos.recovery\``;
    rejectScenarioProblems(parsed, [{ path: ['chaos'], message }]);
  }
  const phases = adapted.scenario.phases.map((phase) => ({ ...phase, for: length }));
  const trials = aim && isLive ? countLiveTrials(aim) : parsed.body.trials;
  const scenario = { ...adapted.scenario, phases, trials };
  const counted = { ...scenario, ...resolveTrialCount(scenario, overrides) };
  return {
    ...adapted,
    scenario: scenario.replaysTrace ? withRecordedExcerpt(counted, overrides.network!, window) : counted,
    atOwnInterval: { ...adapted.atOwnInterval, phases },
  };
}
