/**
 * Stand-ins for scoring code that the site's scripts leave out to stay small. The
 * omitted code scores real systems and whole clusters, and checks that faults were injected. Pages only score
 * their own simulations, so each stand-in returns the result for a simulated trial.
 */
import type { Scenario } from '../../../harness/base/model.ts';
import type { Result } from '../../../harness/base/result.ts';
import type { RecordedTrial } from '../../../harness/trace/trace.ts';

export const quoteShellArgument = (text: string): string =>
  /^[\w@%+=:./-]+$/.test(text) ? text : `"${text}"`;
export const assertHeapAvailable = (): undefined => undefined;
export const collectGarbageIfGrown = (): undefined => undefined;
export const addProcessUsage = (): object => ({});
export const measureProcessUsage = (): object => ({});
export const listFirstAndLastSamples = (): never[] => [];
export const computeCpuUtilization = (): object => ({ value: null });
export const computePeakMemory = (): object => ({ value: null });
export const summarizeProcessUsage = (): undefined => undefined;
export const poolProcessUsage = (): undefined => undefined;
export const buildIntervalFrontierFindings = (): never[] => [];
export const describeIntervalSweep = (): object => ({});
export const sortMainSweepGroupsFirst = <Group>(groups: Group[]): Group[] => groups;
export const omitPerIntervalFindings = ({ findings }: Result): Result['findings'] => findings;
export const buildLongerRunCommand = (): undefined => undefined;
export const estimateSimulationTime = (): undefined => undefined;
export const shouldObserverDetectCrash = (): boolean => true;
export const findMonitoredSpans = (): undefined => undefined;
export const listUnconcernedSystems = (): never[] => [];
export const countMonitoringPairs = (): undefined => undefined;
export const listNoticeWarnings = (): never[] => [];
export const mergeNoticeWarnings = (): never[] => [];
export const collectSystemNotes = (): object => ({});
export const rejectIfNoPage = (): undefined => undefined;
export const rejectUnsuitableCluster = (): undefined => undefined;
export const fitToCluster = (): object => ({});
export const repeatForEachFollower = <Body>({ body }: { body: Body }): Body => body;
export const findMovingTargets = (): object => ({});
export const selectMovingTargets = (): object => ({});
export const chooseStruckNodes = (): object => ({});
export const moveToStruckNodes = <Event>(event: Event): Event => event;
export const prepareChaosSearch = (): undefined => undefined;
export const formatChaosHeadline = (): undefined => undefined;
export const omitChaosMetricFindings = (result: Result): Result => result;
export const timeEachConfiguration = (): undefined => undefined;
export const isPartitionSweep = (): boolean => false;
export const summarizePartitionDetection = (): undefined => undefined;
export const addDropsToChecks = <Check>(checks: Check[]): Check[] => checks;
export const addViolatingEnds = <Check>(checks: Check[]): Check[] => checks;
export const lacksLoggedTrust = (): boolean => false;
export const isConnectionRun = (): boolean => false;
export const listNewConnectionWarnings = (): never[] => [];
export const keepFirstOfEachKind = (): never[] => [];
export const separateHeldRules = <Check>(checks: Check[]): object => ({ checks, held: [] });
export const listCommandCaveats = (): never[] => [];
export const warnOfRefusedFunctions = (): never[] => [];
export const listConfigurationCallOutcomes = (): never[] => [];
export const omitRepeatedTrustViolations = <Check>(checks: Check[]): Check[] => checks;
export const separateDoubtfulOwnerChecks = <Check>(others: Check[]): object => ({ doubtful: [], others });
export const selectClusterChecks = (): never[] => [];
export const addOpenSuspicions = <Warning>(warnings: Warning[]): Warning[] => warnings;
export const listTrustExpectations = (): never[] => [];
export const addSettlingPhase = <Adapted>(adapted: Adapted): Adapted => adapted;
export const listUncheckedRules = (): never[] => [];
export const warnOfShortFaults = (): never[] => [];
export const warnOfUnclearLogs = (): never[] => [];
export const listLeadershipExpectations = (): never[] => [];
export const summarizeElections = (): undefined => undefined;
export const isSingleConnectionRun = (): boolean => false;
export const isSingleClusterRun = (): boolean => false;
export const countSkips = (): object => ({ inapplicable: 0, notRun: 0 });
export const isLeadsOnly = (): boolean => false;
export const lacksSuspicions = (): boolean => false;
export const showsOnlyLeadership = (): boolean => false;
export const omitSuspicionRules = <Check>(checks: Check[]): Check[] => checks;
export const describeLeadership = (): string => '';
export const describeInvalidScenarios = (): object => ({});
export const extractInvalidCause = (reason: string): string => reason;
export const formatInvalidDetails = (): string => '';
export const countUnrecordedMonitoringPairs = ({ quietPairs = 0 }: RecordedTrial): number => quietPairs;
export const findUnscoredCrashes = (): object => ({ handovers: [], unwatched: [] });
export const extractTrialFailovers = (): never[] => [];
export const listWriteDowntimes = (): never[] => [];
export const listScoredFailovers = (): never[] => [];
export const summarizeWriteDowntimes = (): undefined => undefined;
export const poolWriteDowntimes = (): undefined => undefined;
export const selectAnyClient = (): undefined => undefined;
export const selectClientWithTimeout = (): undefined => undefined;
export const selectFirstClient = (): undefined => undefined;
export const verifyFaultDeliveries = (): object => ({ effects: [] });
export const hasInFlightFaults = (): boolean => false;
export const computePerTestSignificance = (): number => 0;
export const compareLiveWithReplay = (): object => ({ liveOnly: 0, replayedOnly: 0 });
export const markCutChecksInconclusive = <Check>(checks: Check[]): Check[] => checks;
export const omitUnexercisedRulesOfReplay = <Check>(checks: Check[]): Check[] => checks;
export const findKnownFailure = (): undefined => undefined;
export const findScoringSelfCheckProblem = (): undefined => undefined;
export const findLateTimerProblems = (): never[] => [];
export const warnOfEstimatedAllowances = (): never[] => [];
export const buildScaledModelWarnings = (): never[] => [];
export const buildLiveRepeatFindings = (): never[] => [];

const explainUnmeasured = (): string => 'a page does not measure this metric';
export const explainIfNotRealSystem = (): string => explainUnmeasured();
export const explainIfNotCluster = (): string => explainUnmeasured();
export const explainIfNoClientWrites = (): string => explainUnmeasured();
export const explainIfNotPattern = (): string => explainUnmeasured();
export const explainIfNoSuspicionStage = (): string => explainUnmeasured();
export const explainIfNotSimulatedPattern = (): string => explainUnmeasured();
export const explainIfStateSizeUnmeasured = (): undefined => undefined;

/** A stand-in that tracks nothing, because only the HTML report describes the longest false positive. */
export const updateLongestFalsePositive = (): undefined => undefined;
export class LongestFalsePositiveTally {
  readonly longest: undefined;
  add(): void {
    // No page shows the longest false positive, so this stand-in stores nothing.
  }
}

export class FaultDeliveryTally {
  readonly listed: never[] = [];
  readonly omitted: number = 0;
  readonly problems: never[] = [];
  add(): void {
    // Pages do not measure their faults, so this stand-in stores nothing.
  }
}

export function readExpectations({ phases }: Scenario): object {
  if (phases.some(({ expect }) => expect.length > 0))
    throw new Error('an exercise in a page cannot have `expect`');
  return { expectations: [], problems: [] };
}

export class LinkTimelineCollector {
  readonly pictures: object = { links: [], linksLeftOut: 0 };
  readonly add = (): undefined => undefined;
}
