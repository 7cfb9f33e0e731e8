import { expect, test } from 'vitest';
import {
  buildRuleContext,
  type LiteralEvents,
  LiteralNode,
} from '../../../dev/testing/literal-event-logs.ts';
import { findRetryTimer } from './retry-timer.ts';

const client = new LiteralNode('client', 'server');

/** From 1 s on, each timer sets the next one, and the last connects. Timer n is set on line n. */
function chainTimers(delays: readonly number[]): LiteralEvents {
  let at = 1000;
  const timers = delays.flatMap((delay, i) => {
    const set = client.setTimeout(at, i + 1, delay, i > 0 ? { inTimer: i } : {});
    at += delay;
    return [set, client.fire(at, i + 1)];
  });
  return [timers, client.attempt(at, 3)];
}

function findLine(events: LiteralEvents): number | undefined {
  const { index } = buildRuleContext(events);
  return findRetryTimer(index, index.list('connect').at(-1))?.set.site;
}

const lost = [...client.connect(0), client.closed(1000)];

test.each([
  ['a retry', [3000], 1],
  ['a retry and a helper', [3000, 5], 1],
  ['a retry and two slow helpers', [100, 500, 200], 1],
  ['a retry without a delay and a helper', [1, 5], 1],
  ['a deferral, a retry and a helper', [1, 3000, 50], 2],
])('a loss that is followed by %s', (_, delays, line) => {
  expect(findLine([lost, ...chainTimers(delays)])).toBe(line);
});

test('the chain ends at the latest loss, and not at the deadline that caused it', () => {
  expect(findLine([lost, ...chainTimers([2000, 3000, 5]), client.down(3000)])).toBe(2);
});

test('the time limit of an earlier attempt is no retry', () => {
  expect(findLine([lost, client.attempt(1000, 2), ...chainTimers([2000, 3000])])).toBe(2);
});

test('without a loss, the last timer counts', () => {
  expect(findLine(chainTimers([3000, 5]))).toBe(2);
});
