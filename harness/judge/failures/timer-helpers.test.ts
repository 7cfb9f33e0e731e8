import { expect, test } from 'vitest';
import { SourceLocator } from './locate.ts';
import { findTimerHelpers, findTimerOnlyFiles } from './timer-helpers.ts';

/** Each event may have a `stack`, such as `app:1 app:20`, from its innermost frame. */
function toLog(...written) {
  const stacks = [...new Set(written.flat().flatMap(({ stack }) => stack ?? []))];
  const toFrame = (place) => ({ file: place.split(':')[0], line: Number(place.split(':')[1]), column: 1 });
  return {
    sites: stacks.map((stack) => ({ frames: stack.split(' ').map(toFrame) })),
    events: written
      .flat()
      .map(({ stack, ...event }) => ({ node: 'client', ...event, site: stack && stacks.indexOf(stack) })),
  };
}

const set = (timer, delay, stack) => ({ kind: 'timer-set', timer, delay, stack });
const clear = (timer, stack) => ({ kind: 'timer-cleared', timer, stack });
const fire = (timer, stack) => [
  { kind: 'timer-fired', timer },
  { kind: 'write', stack, trigger: { kind: 'timer', timer } },
];

test.each([
  [
    'two timers that are pending together',
    [set(1, 10, 'app:1 app:20'), set(2, 25, 'app:1 app:30')],
    ['app:1:1'],
  ],
  [
    'two sleeps that lead to different code',
    [
      set(1, 10, 'app:2 app:1 app:20'),
      fire(1, 'app:21'),
      set(2, 25, 'app:2 app:1 app:30'),
      fire(2, 'app:31'),
    ],
    ['app:2:1', 'app:1:1'],
  ],
  [
    'equal delays with different effects',
    [set(1, 10, 'app:1 app:20'), set(2, 10, 'app:1 app:30'), fire(1, 'app:21'), fire(2, 'app:31')],
    ['app:1:1'],
  ],
  ['a timer that runs the code of its own file', [set(1, 10, 'ping:1 app:20'), fire(1, 'app:40 ping:2')], []],
  [
    'a backoff that two handlers start',
    [set(1, 10, 'app:1 app:20'), set(2, 25, 'app:1 app:30'), fire(1, 'app:5'), fire(2, 'app:5')],
    [],
  ],
  ['a deadline that two handlers leak', [set(1, 10, 'app:1 app:20'), set(2, 10, 'app:1 app:30')], []],
  [
    'a deadline that replaces itself with another delay',
    [
      set(1, 10, 'app:2 app:20'),
      clear(1, 'app:1 app:30'),
      set(2, 25, 'app:2 app:30'),
      set(3, 25, 'app:2 app:30'),
    ],
    [],
  ],
  [
    'code that both ends share',
    [set(1, 10, 'app:1 app:20'), { ...set(2, 25, 'app:1 app:30'), node: 'server' }],
    [],
  ],
])('finds the helpers of %s', (_, events, helpers) => {
  const log = toLog(...events);
  expect([...findTimerHelpers(log)]).toEqual(helpers);
});

test('a single sleep from another file is no helper', () => {
  const log = toLog(set(1, 10, 'sleep:2 sleep:1 app:20'), fire(1, 'app:21'));
  expect([...findTimerHelpers(log)]).toEqual([]);
});

test('a timer with a single caller in another file keeps its line, and the caller is named too', () => {
  const log = toLog(set(1, 10, 'base:4 feed:11'), fire(1, 'feed:6'));
  const locator = new SourceLocator(log, findTimerHelpers(log));
  const call = { site: log.events[0].site };
  expect([locator.format(call), locator.formatCaller(call, findTimerOnlyFiles(log))]).toEqual([
    'base:4',
    'feed:11',
  ]);
});
