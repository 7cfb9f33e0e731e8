/** Compares the late heartbeats under random loss, in virtual time and on Linux. */
import { expect, test } from 'vitest';
import { type ProbeRecording, readLinuxRecording } from './recording.ts';
import { simulateGroupsInChild } from './simulate-in-child.ts';

function countLateGaps({ events }: ProbeRecording, probe: string): number {
  const event = events[probe]!.find((text) => text.includes('more than 1 s'))!;
  return Number(event.split(' ').at(-1));
}

test('noDelay saves most late heartbeats, in virtual time as on Linux', async () => {
  const simulated = await simulateGroupsInChild(['loss'], 1);
  for (const recording of [readLinuxRecording('loss'), simulated['loss']!]) {
    const withNoDelay = countLateGaps(recording, 'beat-100ms-nodelay');
    expect(withNoDelay, recording.system).toBeGreaterThan(0);
    expect(countLateGaps(recording, 'beat-100ms'), recording.system).toBeGreaterThan(3 * withNoDelay);
  }
});
