import { expect, test } from 'vitest';
import { findSteps } from './exchange.ts';
import { generateTimerRaces, MAX_RACED_TIMERS } from './timer-races.ts';

const CLIENT = { node: 'client', peer: 'server', connection: 1 };
const SERVER = { node: 'server', peer: 'client', connection: 1 };
const OPEN = { ...CLIENT, at: 0, kind: 'open' };

function toLog(events) {
  // All timers go through one helper.
  const sites = Array.from({ length: 2 * MAX_RACED_TIMERS }, (_, line) => ({
    frames: [
      { file: 'later.js', line: 1, column: 1 },
      { file: 'feed.js', line, column: 1 },
    ],
  }));
  return { warmup: 0, sites, events: events.toSorted((a, b) => a.at - b.at) };
}

function fire(at, site, effect) {
  return [
    { ...CLIENT, at: at - 50, kind: 'timer-set', timer: at, delay: 50, site },
    { ...CLIENT, at, kind: 'timer-fired', timer: at },
    { ...CLIENT, at, kind: effect, site, trigger: { kind: 'timer', timer: at } },
  ];
}

function send(at, site = 0) {
  return [
    ...fire(at, site, 'write'),
    { ...CLIENT, at, kind: 'sent', message: at, bytes: at },
    { ...SERVER, at: at + 1, kind: 'delivered', message: at },
  ];
}

const FLOOD = Array.from({ length: 200 }, (_, i) => send(100 * (i + 1))).flat();
const listMessages = (log) => log.events.filter((event) => 'message' in event);

/** Returns the time of each race, with the start of its hold. */
async function race(punctual, { late = [], steps = [], onLimit, ...aim } = {}) {
  const log = toLog(punctual);
  const exchange = {
    client: 'client',
    from: 0,
    reconnects: false,
    rival: 'ending',
    racesDeadlines: true,
    ...aim,
  };
  const logWith = async () => toLog(late);
  const races = generateTimerRaces({
    exchange,
    promise: 1000,
    log,
    events: listMessages(log),
    steps,
    logWith,
    onLimit,
  });
  return Array.fromAsync(races, ({ at, delaying }) => [at, ...delaying.map((hold) => hold.at)]);
}

test('a flood from one line has the steps of one message, and hides no other message', () => {
  const log = toLog([...FLOOD, ...send(5051, 1)]);
  expect(findSteps(listMessages(log), log)).toMatchObject({
    pauses: [100.5, 150.5, 5051.5, 5076],
    messages: [99.98, 5050.98],
  });
});

test('a line is raced once, however many timers it sets', async () => {
  expect(await race([OPEN, ...FLOOD])).toEqual([[97], [100.01]]);
});

test('a step that was tried is not raced again', async () => {
  expect(await race([OPEN, ...FLOOD], { steps: [100.5] })).toEqual([[97]]);
});

test('without a socket, only the application can race a timer', async () => {
  expect(await race(FLOOD)).toEqual([]);
  expect(await race(FLOOD, { rival: 'application' })).toHaveLength(2);
});

test('a late answer races the tick that gives up, and nothing after it', async () => {
  const late = [OPEN, ...send(100), ...send(200), ...fire(300, 0, 'down'), ...fire(400, 1, 'connect-called')];
  expect(await race([OPEN, ...FLOOD], { rival: 'answer', late })).toEqual([
    [297, 99.99],
    [300.01, 99.99],
  ]);
});

test('the deadline of a handshake is raced by delaying the answer that clears it', async () => {
  const start = [
    OPEN,
    ...send(100),
    { ...CLIENT, at: 100, kind: 'timer-set', timer: 1, delay: 500, site: 1 },
  ];
  const answered = [
    { ...SERVER, at: 101, kind: 'sent', message: 1 },
    { ...CLIENT, at: 102, kind: 'delivered', message: 1 },
    { ...CLIENT, at: 102, kind: 'timer-cleared', timer: 1 },
  ];
  const late = [...start, { ...CLIENT, at: 600, kind: 'timer-fired', timer: 1 }];
  expect(await race([...start, ...answered], { reconnects: true, late })).toEqual([
    [597, 100.99],
    [600.01, 100.99],
  ]);
});

test.each([
  [MAX_RACED_TIMERS, 0],
  [MAX_RACED_TIMERS + 1, 1],
])(
  '%i callers of a helper are raced up to the limit, which is reported %i times',
  async (count, expected) => {
    const events = Array.from({ length: count }, (_, site) => send(60 + 10 * site, site)).flat();
    let reports = 0;
    const races = await race([OPEN, ...events], { onLimit: () => reports++ });
    expect(races).toHaveLength(2 * MAX_RACED_TIMERS);
    expect(reports).toBe(expected);
  },
);
