/** Runs the probe page in virtual time, with the faults of each recorded tab, and compares it with Chromium. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeAll, describe, expect, test } from 'vitest';
import { JSON_REPORTER_ONLY_FLAGS, SINGLE_JOB_FLAGS, spawnFlatline } from '../testing/cli.ts';
import { writeTestFiles } from '../testing/projects.ts';
import { STALL_MS } from './page.js';
import { groupEventTimes, readChromiumRecording } from './recording.ts';

type EventTimes = Record<string, number[]>;

/** Two timers in a row can each be a tick apart, because a tick can come just before or after the due time. */
const TOLERANCE_SECONDS = 2.1;
/** The values of the setting `probes` of `system.js`. */
const PROBES_BY_TAB = { hidden: 0, frozen: 0, alone: 1, offline: 2, stalled: 3 };
/** A chain gains 0 or 1 s at each step, by chance, so only the number of its steps is compared. */
const CHAINS = ['chain-300ms', 'await-chain-10s'];

const recorded: Record<string, EventTimes> = Object.fromEntries(
  (['timers', 'network', 'stalls'] as const)
    .flatMap((group) => Object.entries(readChromiumRecording(group).tabs))
    .map(([tab, events]) => [tab, groupEventTimes(events)]),
);
const simulated: Record<string, EventTimes> = {};

function toDuration(seconds: number): string {
  return `${Math.round(1000 * seconds)}ms`;
}

/** Returns the time until which a tab is compared. What comes later might have been just too late to record. */
function findEnd(times: EventTimes): number {
  return Math.max(...Object.values(times).flat()) + TOLERANCE_SECONDS;
}

/** The only fitted number is the phase of the wake-ups, from the last firing of the interval while hidden. */
function listFaults(times: EventTimes): object[] {
  const during = (from: number, until = findEnd(times)) => ({
    node: 'client',
    at: toDuration(from),
    for: toDuration(until - from),
  });
  const { hidden, visible, freeze, resume, offline, online, stall } = times;
  if (stall) return stall.map((at) => ({ fault: 'stall', ...during(at + 0.1, at + STALL_MS / 1000) }));
  if (offline) {
    return [
      { fault: 'offline', ...during(offline[0], online[0]) },
      { fault: 'offline', address: 'new', ...during(offline[1], online[1]) },
    ];
  }
  const wakeUpAt = times['interval-25s'].findLast((second) => second < (visible?.[0] ?? Infinity));
  return [
    { fault: 'hide', wakeUp: toDuration(wakeUpAt - hidden[0]), ...during(hidden[0], visible?.[0]) },
    ...(freeze ? [{ fault: 'freeze', ...during(freeze[0], resume[0]) }] : []),
  ];
}

beforeAll(async () => {
  const cwd = mkdtempSync(join(tmpdir(), 'flatline-browser-probes-'));
  const projects = Object.entries(recorded).map(([name, times]) => {
    const scenario = { stretch: false, trials: 1, warmup: '1ms', duration: toDuration(findEnd(times)) };
    writeTestFiles(cwd, { [`${name}.yaml`]: JSON.stringify({ ...scenario, faults: listFaults(times) }) });
    const system = `${join(import.meta.dirname, 'system.js')}:probes=${PROBES_BY_TAB[name]}`;
    return { name, system, scenarios: [`./${name}.yaml`] };
  });
  writeTestFiles(cwd, { 'flatline.config.mjs': `export default ${JSON.stringify({ projects })};` });
  const flags = [
    '--simulate',
    '--keep-logs',
    '--out',
    'out',
    ...SINGLE_JOB_FLAGS,
    ...JSON_REPORTER_ONLY_FLAGS,
  ];
  const { exitCode, stderr } = await spawnFlatline(['run', '--config', 'flatline.config.mjs', ...flags], {
    cwd,
  });
  expect(exitCode, stderr).toBe(0);
  for (const { name } of projects) {
    const log = readFileSync(join(cwd, 'out', 'latest', 'traces', `${name}.${name}.1`, 'client.log'), 'utf8');
    simulated[name] = groupEventTimes(log.trim().split('\n'));
  }
  return () => rmSync(cwd, { recursive: true, force: true });
});

/** Returns the simulated times, in which each that matches its recorded counterpart is the recorded one. */
function alignTimes(tab: string, event: string): number[] {
  const expected = recorded[tab][event];
  const lastRecordedAt = findEnd(recorded[tab]) - TOLERANCE_SECONDS;
  return (simulated[tab][event] ?? [])
    .map((second, i) => (Math.abs(second - expected[i]) <= TOLERANCE_SECONDS ? expected[i] : second))
    .filter((second, i) => i < expected.length || second < lastRecordedAt - TOLERANCE_SECONDS);
}

describe.each(Object.keys(recorded))('the tab %s', (tab) => {
  const events = Object.keys(recorded[tab]);

  test('has the same kinds of event', () => {
    expect(Object.keys(simulated[tab]).sort()).toEqual(events.toSorted());
  });

  const isTimed = (event: string) => !CHAINS.includes(event) && !(tab === 'offline' && event === 'message');
  test.each(events.filter(isTimed))('%s', (event) => {
    expect(alignTimes(tab, event)).toEqual(recorded[tab][event]);
  });

  test.each(events.filter((event) => CHAINS.includes(event)))('%s has as many steps, to 5%', (event) => {
    const steps = recorded[tab][event].length;
    expect(Math.abs(simulated[tab][event].length - steps)).toBeLessThanOrEqual(Math.ceil(0.05 * steps));
  });
});

test('a timeout of 0 ms waits for a tick only if it is deep', () => {
  for (const times of [recorded.hidden, simulated.hidden]) {
    const waits = times['timeout-0-from-message'].map((second, i) => second - times.message[i]);
    expect(waits.filter((wait) => wait < 0.1).length).toBeGreaterThan(0.8 * waits.length);
  }
});

// Linux delivers them either at once or with the next retransmission, and the model at once.
test('the messages of an outage arrive once the page is online, and none after a new address', () => {
  expect(simulated.offline.message).toHaveLength(recorded.offline.message.length);
  for (const { message, offline, online } of [recorded.offline, simulated.offline])
    expect(message.filter((at) => (offline[0] < at && at < online[0]) || at > offline[1])).toEqual([]);
});

test('after a stall, a waiting answer comes before an overdue deadline, and a late one does not', () => {
  for (const times of [recorded.stalled, simulated.stalled])
    expect([times['answer-first'].length, times['deadline-first'].length]).toEqual([6, 2]);
});
