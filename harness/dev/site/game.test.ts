import { expect, test } from 'vitest';
import {
  OBSERVER_GAME_WINDOW,
  simulateObserverGameRound,
} from '../../../docs/learn/lab/2-failure-detection.ts';
import {
  drawLiveHeartMonitor,
  isGameRoundOver,
  renderGameRoundSummary,
  scoreGameRound,
} from '../../../docs/learn/lab/game.ts';
import { scoreLabDetector } from '../../run/lab.ts';

test.each([0, 1, 2, 3, 4, 5])('server %i: the programs do what the simulator scores', async (attempt) => {
  const watched = await simulateObserverGameRound(attempt);
  const { programs } = scoreGameRound(watched, []);
  ['1500ms', '2500ms', '4500ms'].forEach((timeout, i) => {
    const { crashes, falsePositives } = scoreLabDetector(watched.labTrial, 'fixed', { timeout });
    expect(programs[i]!.took).toBeCloseTo(crashes[0]!, 3);
    expect(programs[i]!.alarms).toBe(falsePositives.length);
  });
  // The lesson of the game: a shorter timeout detects sooner, but has more false positives.
  expect(programs[0]!.alarms).toBeGreaterThan(programs[2]!.alarms);
  expect(programs[0]!.took).toBeLessThan(programs[2]!.took!);
});

test('presses in one silence are one mistake, and a press after the crash ends the game', async () => {
  const watched = await simulateObserverGameRound(0);
  const { crash, states } = watched;
  const early = [states[0]!.from + 1000, states[0]!.from + 1200];
  expect(isGameRoundOver(watched, early, crash + 3000)).toBe(false);
  expect(scoreGameRound(watched, early).you).toEqual({ took: undefined, alarms: 1 });
  expect(isGameRoundOver(watched, [...early, crash + 2100], crash + 2100)).toBe(true);
  expect(scoreGameRound(watched, [...early, crash + 2100]).you).toEqual({ took: 2100, alarms: 1 });
});

test('a press after the last heartbeat but before the crash is a mistake, and the game still ends', async () => {
  const all = await Promise.all([0, 1, 2, 3, 4, 5].map(simulateObserverGameRound));
  const watched = all.find(({ heard, crash }) => heard.at(-1)! < crash - 2)!;
  const presses = [watched.crash - 1];
  expect(isGameRoundOver(watched, presses, watched.crash)).toBe(false);
  expect(isGameRoundOver(watched, presses, watched.crash + 2500)).toBe(true);
  expect(scoreGameRound(watched, presses).you).toEqual({ took: 0, alarms: 1 });
});

test('the running line gives nothing away', async () => {
  const watched = await simulateObserverGameRound(0);
  const now = OBSERVER_GAME_WINDOW.from + 7500;
  const known = { ...watched, heard: watched.heard.filter((at) => at <= now), states: [] };
  expect(drawLiveHeartMonitor(watched, [now - 100], now, 1120, 300)).toBe(
    drawLiveHeartMonitor(known, [now - 100], now, 1120, 300),
  );
});

test.each([358, 1120])('at %i px, the line and the rows below it have one axis', async (width) => {
  const picture = renderGameRoundSummary(await simulateObserverGameRound(0), [], width);
  const [, left, right] = /class="pulse" d="M(\S+) .*?L(\S+) [\d.]+"/.exec(picture)!.map(Number);
  const axes = [...picture.matchAll(/class="thin" x1="(\S+)" x2="(\S+)"/g)];
  expect(axes.map(([, from, to]) => [Number(from), Number(to)])).toEqual(Array(5).fill([left, right]));
});
