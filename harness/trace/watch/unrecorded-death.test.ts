import { expect, test } from 'vitest';
import { diedAfterRecordedHeartbeats, diedInRecordingGap } from './unrecorded-death.ts';

const START = Date.UTC(2026, 11, 1);
const INTERVAL = 1000;
const TIMEOUT = 4000;

/** Nothing was recorded from 30 s to 100 s, or after 130 s. */
const recording = {
  about: { startedAt: START, interval: INTERVAL },
  listened: [
    { from: 0, until: 30_000 },
    { from: 100_000, until: 130_000 },
  ],
  clock: [],
  end: 130_000,
};

/**
 * The peer's last recorded heartbeat came half a second before recording stopped. The peer's timeline omits
 * the unrecorded 70 s.
 */
const peer = { clock: [{ from: 30_000, by: 70_000 }], lastHeartbeat: 29_500, interval: INTERVAL };

function decide(loggedHeartbeat: number): { byGap: boolean; byHeartbeats: boolean } {
  const suspicion = { at: loggedHeartbeat + TIMEOUT, silence: TIMEOUT };
  return {
    byGap: diedInRecordingGap(recording, START + loggedHeartbeat),
    byHeartbeats: diedAfterRecordedHeartbeats(peer, suspicion),
  };
}

test.each([
  ['is the last recorded one', 29_500, false],
  ['is in the middle of a gap', 60_000, true],
  ['is in the last interval of a gap', 99_500, false],
  ['is after the end of the recording', 140_000, true],
])('both rules agree if the last logged heartbeat %s', (_, loggedHeartbeat, expected) => {
  expect(decide(loggedHeartbeat)).toEqual({ byGap: expected, byHeartbeats: expected });
});

test.each([
  ['follows the last recorded one within an interval', 30_400],
  ['gives a suspicion within an interval of the replayed one', 98_700],
])('only the rule of gaps counts a logged heartbeat in a gap that %s', (_, loggedHeartbeat) => {
  expect(decide(loggedHeartbeat)).toEqual({ byGap: true, byHeartbeats: false });
});

test('only the rule of heartbeats counts a logged heartbeat that is missing from recorded time', () => {
  expect(decide(110_000)).toEqual({ byGap: false, byHeartbeats: true });
});
