/** Recordings: what is in them, and how to read, write and find them. */
export { clockOf, type NodeClock, onClocks } from './clocks.ts';
export { type DamagedFile, damageNotes } from './damage.ts';
export { findTraces, openTrace, openTraces } from './find.ts';
export type { FollowUp, GroupSum, StartFollowUp } from './follow-up.ts';
export { PART, SIGNATURE } from './format.ts';
export { type NetworkModel, networks } from './generate/networks.ts';
export { COLUMNS, infoOf, type TraceInfo } from './info/info.ts';
export { type LinkInfo, SeenSlots, type Statistics } from './info/link.ts';
export { lagCheckPeriod, lagThreshold } from './lag.ts';
export {
  appendFaultChange,
  CLIENT_JOURNAL,
  HARNESS_JOURNAL,
  isLiveTrial,
  patientJournal,
  READER_JOURNAL,
  readLiveTrial,
  writeEnd,
  writePlan,
} from './live-trial.ts';
export { lifeIn, lookups } from './lookups.ts';
export { clockTime, gapsIn, type OneRecording, oneRecording } from './one-recording.ts';
export { overTcp } from './over-tcp.ts';
export { packTrials, unpackTrials } from './packed-trials.ts';
export {
  dateInName,
  joinParts,
  MOST_HEARTBEATS,
  RecordingParts,
  readParts,
  sortedAt,
} from './parts.ts';
export { patternObservations } from './pattern-observations.ts';
export { PatternRecorder } from './pattern-recorder.ts';
export { readTrace, TraceFile } from './read.ts';
export {
  groupSize,
  isTraced,
  keepLogsOf,
  liveTrialFolder,
  type RecordedGroup,
  recordedSoFar,
  ScenarioRecorder,
  ScenarioTrace,
  traceFile,
} from './run-traces.ts';
export { messagesOn, type SentHeartbeats, sentOn } from './sent.ts';
export {
  BLOCK,
  emptyColumns,
  type HeartbeatColumns,
  MOST_UNPACKED,
  type Packed,
  Packer,
  sharedColumns,
  unpackInto,
} from './store.ts';
export { BLINK, difference, intersection, type Span, Timeline, total, touches, union } from './timeline.ts';
export { checksItself, isRecorded, recordFaults, simulatedNodes } from './trial.ts';
export { memoryOf, TrialRecorder } from './trial-recorder.ts';
export {
  type Milestone,
  type RecordedTries,
  type RecordedTry,
  shortestOutage,
  TRIES_FILE,
  WRITES_JOURNAL,
} from './tries.ts';
export { type Break, breaksIn, UnpausedPeer, withoutBreaks, withoutPauses } from './without-pauses.ts';
export { createTrace, refuseOverwrite, TraceWriter } from './write.ts';
export { SHORTEST_OUTAGE, TOO_LONG, type Writes, writesIn } from './writes.ts';
