/** Records heartbeats from external senders into a trace. */
import type { Ms } from '../../base/model/cluster.ts';
import { LiveClock } from '../../trace/live-clock.ts';
import type { TraceMetadata } from '../../trace/trace.ts';
import type { TraceWriter } from '../../trace/write.ts';
import type { AllowedPeers } from './allowed-peers.ts';
import { PeerAdmissionGate } from './gate.ts';
import { receiveHeartbeats } from './hear.ts';
import { IgnoredMessageCounter } from './ignored.ts';
import type { SenderClockMode } from './peer-log.ts';
import { type ListeningPorts, listenForHeartbeats } from './receiver.ts';
import { HeartbeatRecorder, type RecordingSummary } from './recorder.ts';

const SILENCE_CHECK_PERIOD_MS: Ms = 250;
const STATUS_PERIOD_MS: Ms = 10_000;

interface RecordOptions {
  readonly ports: ListeningPorts;
  readonly allowed: AllowedPeers | undefined;
  readonly interval: Ms;
  readonly clock: SenderClockMode;
  /** How long to record. With Infinity, recording continues until `stop` is aborted. */
  readonly for: Ms;
  /** How often to write to disk. */
  readonly flush: Ms;
  readonly stop: AbortSignal;
  /**
   * Builds the trace's metadata.
   * @param places the addresses that the recorder listens on
   */
  about(sendTimes: 'stamped' | 'unknown', places: readonly string[]): TraceMetadata;
  open(about: TraceMetadata): TraceWriter;
  say(line: string): void;
}

/** Records until `stop`, or for a given time. Returns undefined if no heartbeat arrived. */
export async function recordHeartbeats(options: RecordOptions): Promise<RecordingSummary | undefined> {
  const { ports, allowed, interval, flush, stop, say } = options;
  const clock = LiveClock.fromNow();
  let places: readonly string[] = [];
  const ignored = new IgnoredMessageCounter((line) => say(line));
  const recorder = new HeartbeatRecorder({
    interval,
    clock: options.clock,
    origin: clock.origin,
    about: (sendTimes) => options.about(sendTimes, places),
    open: options.open,
    ignored,
    say,
  });
  const gate = new PeerAdmissionGate({ interval, allowed, ignored, isPeer: (name) => recorder.has(name) });
  await receiveHeartbeats({
    clock,
    interval,
    stop,
    for: options.for,
    sources: [(now, heard) => listenForHeartbeats(ports, now, heard)],
    started: (addresses) => {
      places = addresses;
      say(`listening on ${places.join(' and ')}`);
    },
    heard: (...received) => {
      for (const { heartbeat, source, at } of gate.received(...received))
        recorder.heard(heartbeat, source, at);
    },
    paused: (from, until) => recorder.paused(from, until),
    chores: [
      { every: flush, work: () => recorder.flush() },
      { every: SILENCE_CHECK_PERIOD_MS, work: (now) => recorder.reportSilence(now) },
      { every: STATUS_PERIOD_MS, work: (now) => gate.forgetSilent(now) },
      { every: STATUS_PERIOD_MS, work: () => say(recorder.status()) },
    ],
  });
  gate.end(clock.now());
  return recorder.end(clock.now());
}
