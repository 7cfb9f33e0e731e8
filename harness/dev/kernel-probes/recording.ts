/** What a group of probes did in one run, and the comparison of two runs. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ProbeSide } from './probe-end.ts';

export interface ProbeRecording {
  /** What the probes ran on. */
  readonly system: string;
  /** The IP bytes that each host sent. */
  readonly sentBytes: Readonly<Record<ProbeSide, number>>;
  /**
   * The events of each probe, as `client 1.079 connect`: first those of the server, then those of the client.
   */
  readonly events: Readonly<Record<string, readonly string[]>>;
}

/** Real processes start their probes one after another, which takes up to 0.2 s. A judgement call. */
const TOLERANCE_SECONDS = 0.5;
/** Linux's timer wheel fires long timers late, by up to 12.5 % and typically by half of that. */
const TOLERANCE_SHARE = 0.07;

export function getLinuxRecordingPath(group: string): string {
  return join(import.meta.dirname, 'linux', `${group}.json`);
}

export function readLinuxRecording(group: string): ProbeRecording {
  return JSON.parse(readFileSync(getLinuxRecordingPath(group), 'utf8'));
}

/** Sorts the output lines of both programs by probe. */
export function groupEventsByProbe(
  lines: Readonly<Record<ProbeSide, readonly string[]>>,
): ProbeRecording['events'] {
  const events: Record<string, string[]> = {};
  for (const line of [...lines.server, ...lines.client]) {
    const [name, ...words] = line.split(' ');
    events[name!] = [...(events[name!] ?? []), words.join(' ')];
  }
  return events;
}

/**
 * Returns the simulated events, in which each event that matches its recorded counterpart has the recorded
 * time. The result equals `recorded` if the runs agree, and a diff shows only the events that differ.
 */
export function alignEventTimes(simulated: readonly string[], recorded: readonly string[]): string[] {
  return simulated.map((event, index) => {
    const counterpart = recorded[index];
    return counterpart !== undefined && isSameEvent(event, counterpart) ? counterpart : event;
  });
}

function isSameEvent(simulated: string, recorded: string): boolean {
  const actual = parseEvent(simulated);
  const expected = parseEvent(recorded);
  const tolerance = Math.max(TOLERANCE_SECONDS, TOLERANCE_SHARE * expected.second);
  return actual.text === expected.text && Math.abs(actual.second - expected.second) <= tolerance;
}

function parseEvent(event: string): { second: number; text: string } {
  const [side, second, ...words] = event.split(' ');
  return { second: Number(second), text: [side, ...words].join(' ') };
}
