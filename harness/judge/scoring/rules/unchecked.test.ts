import { existsSync } from 'node:fs';
import { expect, test } from 'vitest';
import { CONNECTION_RULE_NAMES } from '../../../base/model/rules.ts';
import type { NotJudgedReason } from '../../../base/result/not-judged.ts';
import { notJudged } from './outcome.ts';
import { describeUncheckedRule, describeWhatWouldJudge } from './unchecked.ts';

const NO_LEAK = { name: 'no-leak' } as const;

test('an unchecked rule has its row, its reason in words and a remedy', () => {
  expect(describeUncheckedRule(NO_LEAK, 'ws', notJudged('no-reconnect'))).toEqual({
    name: 'no-leak',
    row: 'ws',
    reason: 'no-reconnect',
    why: 'no client reconnected',
    remedy: 'run fifty-reconnects',
  });
});

test.each(CONNECTION_RULE_NAMES)('the remedy for %s names a built-in scenario', (name) => {
  const scenario = describeUncheckedRule({ name }, 'ws', notJudged('ends-too-soon')).remedy.replace(
    'run ',
    '',
  );
  expect(existsSync(new URL(`../../../../scenarios/connections/${scenario}.yaml`, import.meta.url))).toBe(
    true,
  );
});

test.each<[NotJudgedReason, string, string]>([
  ['timers-unseen', 'not visible', 'Node.js functions'],
  ['refused-attempts-unseen', 'Toxiproxy', '--kernel-network'],
  ['exit-means-down', 'exits', 'a line for down'],
  ['client-does-not-watch', 'watchers', 'add the client'],
  ['extra-sockets', 'more sockets', 'close the sockets'],
  ['timers-grow-while-calm', 'without a reconnect', 'steady number of timers'],
  ['possible-pool', 'pool', 'up() once'],
  ['drop-without-fault', 'before the first fault', 'connections that last'],
  ['ended-early', 'ended early', 'runs to its end'],
  ['events-omitted', 'too many events', 'fewer connections'],
])('no scenario helps against %s, so its own remedy stays', (reason, cause, remedy) => {
  const rule = describeUncheckedRule(NO_LEAK, 'ws', notJudged(reason));
  expect(rule.why).toContain(cause);
  expect(describeWhatWouldJudge(rule, ['fifty-reconnects'])).toContain(remedy);
});

test.each<[NotJudgedReason, string]>([
  ['still-closing', 'closing'],
  ['application-traffic', "application's traffic"],
  ['ends-too-soon', 'too soon'],
  ['no-baseline', 'before the first fault'],
  ['few-reconnects', 'too few reconnects'],
  ['no-reconnect', 'no client reconnected'],
  ['no-retry', 'no client tried'],
  ['few-clients', 'too few clients'],
  ['no-spared-client', 'spared'],
  ['no-silenced-connection', 'silent'],
  ['no-close', 'close()'],
  ['not-idle', 'has a fault'],
  ['other-end', 'other end'],
])('%s advises the scenario of the rule, and gives the cause once that has run', (reason, cause) => {
  const rule = describeUncheckedRule(NO_LEAK, 'ws', notJudged(reason));
  expect(describeWhatWouldJudge(rule, ['idle'])).toBe('run fifty-reconnects');
  expect(describeWhatWouldJudge(rule, ['idle'], ['fifty-reconnects'])).toBe('fifty-reconnects was skipped');
  expect(describeWhatWouldJudge(rule, ['idle', 'fifty-reconnects'])).toContain(cause);
});

test('a stored rule without a reason keeps its remedy', () => {
  const rule = { name: 'no-leak', row: 'ws', why: 'no client reconnected', remedy: 'run fifty-reconnects' };
  expect(describeWhatWouldJudge(rule, ['fifty-reconnects'])).toBe('run fifty-reconnects');
});

test('a scenario that cannot run live is advised with --simulate', () => {
  const rule = describeUncheckedRule({ name: 'backoff-capped' }, 'ws', notJudged('no-retry'));
  expect(describeWhatWouldJudge(rule, ['idle'])).toBe('run two-hour-outage --simulate');
  expect(describeWhatWouldJudge(rule, ['idle'], [], false)).toBe('commands cannot be simulated');
});
