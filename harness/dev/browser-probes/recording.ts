/** What the probe page did in the tabs of a real Chromium. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

export const BROWSER_PROBE_GROUPS = ['timers', 'network', 'stalls', 'apis'] as const;

export type BrowserProbeGroup = (typeof BROWSER_PROBE_GROUPS)[number];

export interface BrowserRecording {
  readonly browser: string;
  /** The events of each tab, with the seconds since it loaded, as in `26.003 interval-25s`. */
  readonly tabs: Readonly<Record<string, readonly string[]>>;
}

export function getChromiumRecordingPath(group: BrowserProbeGroup): string {
  return join(import.meta.dirname, 'chromium', `${group}.json`);
}

export function readChromiumRecording(group: BrowserProbeGroup): BrowserRecording {
  return JSON.parse(readFileSync(getChromiumRecordingPath(group), 'utf8'));
}

/** Returns the seconds at which each event happened, by its text. */
export function groupEventTimes(events: readonly string[]): Record<string, number[]> {
  const times: Record<string, number[]> = {};
  for (const event of events) {
    const [second, ...words] = event.split(' ');
    const text = words.join(' ');
    times[text] = [...(times[text] ?? []), Number(second)];
  }
  return times;
}
