import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { loadDetector } from '../../candidates/loading/load.ts';
import { judgeTimerOwner } from './judge-simulated.ts';

const file = fileURLToPath(new URL('../../dev/testing/subjects/observers.js', import.meta.url));

async function listBrokenRules(given) {
  const definition = await loadDetector({ detector: 'observers', file });
  const candidate = { label: 'mine', detector: 'observers', file, params: definition.params.parse(given) };
  const verdicts = await judgeTimerOwner(definition, candidate, 1000, () => []);
  return verdicts.filter(({ broken }) => broken).map(({ sentence }) => sentence);
}

test('a correct registry breaks no simulated rule', async () => {
  expect(await listBrokenRules({})).toEqual([]);
});

test.each([
  [{ design: 'prober', bug: 'no-reset' }, 'does not add up losses that lie far apart'],
  [{ design: 'prober', bug: 'drops-suspects' }, 'trusts a peer again after an outage'],
  [{ bug: 'shared-timer' }, 'suspects a silent peer within'],
  [{ bug: 'rechecks-once' }, 'suspects a silent peer when a timer fires a millisecond early'],
  [{ bug: 'leaks-timers' }, 'keeps a bounded number of timers'],
])('an observer with %j breaks the rule "%s"', async (params, rule) => {
  expect(await listBrokenRules(params)).toContainEqual(expect.stringContaining(rule));
});
