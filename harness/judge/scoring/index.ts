/** Compares opinions with the truth: figures, thresholds, findings and choices. */
export { answerOf, openIn, winnersOf } from './answer.ts';
export { budgetOf } from './budget.ts';
export {
  applyShared,
  brokenChecks,
  detectorsIn,
  limitChecks,
  readChecks,
  type SharedThresholds,
  uniqueThresholds,
} from './checks.ts';
export { isWrongTooOften, meetsBudget, ranFor, reliesOnThresholds } from './choice.ts';
export { EXAMPLE_NODES, linksIn } from './cluster-traffic.ts';
export { type DetectionStatistic, detectionStatistic } from './detection-statistic.ts';
export { watchThresholds } from './early-stop.ts';
export { type Crashes, CrashTally } from './events.ts';
export { expectSchema } from './expectations.ts';
export { typicalFailovers, typicalOutage } from './failovers.ts';
export { findingsOf, isSlowed } from './findings.ts';
export { followUpWith, groupSums, type SummingPlan } from './follow-up.ts';
export { type FrontierPoint, frontierOf, recommendedPoint, type Sweep, sweepsOf } from './frontier.ts';
export { incidentOf, type JudgedLife, judgeLife, type LifeStory } from './incident.ts';
export type {
  DetectorMetric,
  PairedComparison,
  ReplayedFigures,
} from './metric.ts';
export { detectorMetrics, metricAliases, metricNamed, targetMetrics, thresholdMetrics } from './metrics.ts';
export { type FalsePositive, scoreObservation } from './observation.ts';
export { longestAcceptedOutage, type OutageLimits, type TriesCheck } from './outage-checks.ts';
export { type ComparedTries, compareTries, type TriesComparison } from './outage-comparison.ts';
export { scenarioMetrics } from './overhead.ts';
export { type Crash, crashesOf, ENOUGH_TRIALS, timePairing } from './paired-crashes.ts';
export { type Pair, pairsOf } from './pairs.ts';
export { pool, type ScoredScenario, withPooledFigures } from './pool.ts';
export { brokenRow, figuresIn, recordedRow, withFigures } from './row.ts';
export { RunningScenario } from './running-scenario.ts';
export { MAX_TRIALS, type UndecidableCheck, undecidableChecks } from './sample-size.ts';
export { savedScore, saveScore } from './saved.ts';
export { scopeOf, scoreScope, type TrialScope } from './scope.ts';
export { ScenarioScorer, scoreRun } from './score.ts';
export {
  type NoticingSetting,
  type OutageResult,
  outageResult,
  type StopwatchPlan,
  type StopwatchRecording,
} from './stopwatch.ts';
export type { PeerStory } from './stories.ts';
export {
  bestOf,
  type Group,
  groupsOf,
  isRepeat,
  isSpare,
  observedTimeIn,
  passesChecks,
  type Setting,
  sizesIn,
} from './summary.ts';
export {
  aggregateName,
  detectorIn,
  exampleLimit,
  isParseError,
  longestDetectionLimit,
  type Named,
  parseExpression,
  thresholdsSchema,
} from './thresholds.ts';
export { type ScoringPlan, scoringPlan, TrialScorer } from './trial.ts';
export {
  failedLater,
  type TriedSetting,
  type TryResult,
} from './tries.ts';
export { scoredPhases } from './truth.ts';
export { type ThresholdEstimate, verdictOf } from './verdict.ts';
export { BUSY } from './warnings.ts';
export { fastestWithin, isTooShort, isTrafficCheck } from './within-budget.ts';
