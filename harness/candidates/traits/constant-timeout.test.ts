import { expect, test } from 'vitest';
import { defineDetector } from '../../base/detector.ts';
import { loadDetector } from '../loading/load.ts';
import { findConstantTimeout } from './constant-timeout.ts';

function probe(definition, params = {}) {
  return findConstantTimeout(definition, definition.params.parse(params), 1000);
}

test.each([
  ['fixed', { timeout: '3.5s' }, 3500],
  ['missed', { misses: 3, grace: '200ms' }, 3200],
  ['missed', { misses: 3, mode: 'slot' }, undefined],
  ['missed', { misses: 3, mode: 'ping', grace: '1s' }, undefined],
  ['fixed', { timeout: '3.5s', check: '1s' }, undefined],
  ['chen', {}, undefined],
  ['akka', {}, undefined],
  ['increasing', {}, undefined],
])('%s %j has the constant timeout %s', async (name, params, expected) => {
  expect(probe(await loadDetector({ detector: name }), params)).toBe(expected);
});

test.each([
  ['nothing', () => false, 2500],
  ['a long run of losses', ({ skipped }) => skipped > 20, undefined],
  ['a long delay', ({ delay }) => delay > 60_000, undefined],
  ['a round trip', ({ roundTrip }) => roundTrip, undefined],
])('a user’s detector that reacts to %s has the constant timeout %s', (_, reacts, expected) => {
  const definition = defineDetector({
    create(_params, { roundTrip }) {
      let last = 0;
      return {
        heartbeat(at, seq, sentAt) {
          const skipped = seq - last;
          last = seq;
          return at + (reacts({ skipped, delay: at - sentAt, roundTrip }) ? 2600 : 2500);
        },
      };
    },
  });
  expect(probe(definition)).toBe(expected);
});

test('a timeout that changes after a long start-up is not constant', () => {
  const definition = defineDetector({
    name: 'boot',
    create() {
      let heard = 0;
      return { heartbeat: (at) => at + (++heard < 5000 ? 10_500 : 2500) };
    },
  });
  expect(findConstantTimeout(definition, {}, 1000)).toBeUndefined();
});
