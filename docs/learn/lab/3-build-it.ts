/**
 * Simulations and drawings for chapter 3: a naive detector and the faults that break it. This file uses no
 * DOM, so the site build runs it too.
 */

import { formatMeasuredSecondsNoBreak } from '../../../harness/base/util/format-time.ts';
import {
  planLabTrial,
  type ScenarioInput,
  type SimulatedLabTrial,
  scoreLabDetector,
  simulateLabTrial,
  truncateToFirstPhase,
} from '../../../harness/run/lab.ts';
import { opinionBlocks, type Row, rows, type Span, type Stills, type Values } from './draw.ts';

export const WINDOW: Span = { from: 20_000, until: 60_000 };
const PHASE_LENGTH_MS = WINDOW.until - WINDOW.from;

interface FaultCase {
  readonly name: string;
  readonly faults: readonly object[];
  /**
   * The index of the line in `FIRST_TRY` that this fault breaks, or undefined if the naive detector copes.
   */
  readonly line: number | undefined;
  readonly why: string;
}

/** The source of the naive detector, split into lines for the page to display. */
export const FIRST_TRY = `let highest = 0;
let last = Date.now();
let usual = 1000;

function heartbeat(number) {
  if (number <= highest) return;
  highest = number;
  usual = 0.8 * usual + 0.2 * (Date.now() - last);
  last = Date.now();
}

setInterval(() => {
  if (Date.now() - last > 3 * usual) suspect();
}, 100);`.split('\n');

const findSourceLine = (part: string): number => FIRST_TRY.findIndex((line) => line.includes(part));

/** The faults that the reader can inject into the naive detector, each with an explanation of the result. */
export const TROUBLES = {
  twice: {
    name: 'Heartbeats come twice',
    faults: [{ fault: 'duplicate', rate: '40%', after: '300ms', at: '5s', for: '25s' }],
    line: undefined,
    why: 'The observer has already seen the duplicate’s sequence number, so it ignores the duplicate.',
  },
  restart: {
    name: 'The server restarts',
    faults: [{ fault: 'crash', node: 'n1', at: '12s', for: '4s', exact: true }],
    line: findSourceLine('number <= highest'),
    why: 'After a restart, the server counts from 1 again. The observer ignores all its heartbeats, for as long as it ran before.',
  },
  clock: {
    name: 'Somebody sets the clock',
    faults: [{ fault: 'clock-jump', node: 'observer', by: '20s', at: '12s', for: '14s' }],
    line: findSourceLine('> 3 * usual'),
    why: 'The wall clock jumps forward by 20 seconds. All at once, every server has been silent for 20 seconds. When the clock is set back, the detector learns a negative gap, and is wrong for even longer.',
  },
  pause: {
    name: 'The observer pauses',
    faults: [{ fault: 'stall', node: 'observer', at: '12s', for: '6s' }],
    line: findSourceLine('> 3 * usual'),
    why: 'The observer slept for 6 seconds. When it wakes up, its timer runs first, while the heartbeats are still waiting to be read.',
  },
  outage: {
    name: 'An outage, then a crash',
    faults: [
      { fault: 'partition', from: 'n1', at: '6s', for: '12s' },
      { fault: 'crash', node: 'n1', at: '22s', exact: true },
    ],
    line: findSourceLine('0.8 * usual'),
    why: 'It learned the outage as a normal gap. Now its timeout is much longer, so it detects the next crash late.',
  },
} as const satisfies Readonly<Record<string, FaultCase>>;

export type TroubleName = keyof typeof TROUBLES;

/** How the naive and the repaired detector behaved under one fault. */
export interface Tried {
  readonly recording: SimulatedLabTrial;
  /** The periods in which the naive detector suspected the server. */
  readonly first: readonly Span[];
  /** The periods in which the repaired detector, a fixed timeout of 3 s, suspected the server. */
  readonly repaired: readonly Span[];
}

export async function tryOut(name: TroubleName): Promise<Tried> {
  const input = {
    topology: { shape: 'star', senders: 1 },
    heartbeat: { interval: '1s' },
    warmup: '20s',
    background: [{ fault: 'latency', delay: '100ms', jitter: '50ms' }],
    phases: [{ name: 'trouble', for: `${PHASE_LENGTH_MS}ms`, faults: TROUBLES[name].faults }],
  } as unknown as ScenarioInput;
  const recording = await simulateLabTrial(truncateToFirstPhase(planLabTrial('trouble', input)));
  // The repaired detector uses a monotonic clock, so simulate its trial without the clock jump.
  const repairedRecording =
    name === 'clock'
      ? await simulateLabTrial(
          truncateToFirstPhase(
            planLabTrial('trouble', { ...input, phases: [{ ...input.phases![0]!, faults: [] }] }),
          ),
        )
      : recording;
  const { suspected } = scoreLabDetector(repairedRecording, 'fixed', { timeout: '3s' });
  return {
    recording,
    first: replayNaiveDetector(recording),
    repaired: suspected.filter(({ from, until }) => until - from > 50),
  };
}

/**
 * Replays the heartbeats through the logic of `FIRST_TRY` on the observer's wall clock, and returns the
 * periods of suspicion.
 */
function replayNaiveDetector({ trial, pairs }: SimulatedLabTrial): Span[] {
  const { heard, stalls } = pairs[0]!.observation;
  const jumps = trial.plan.faultEvents.flatMap(({ effect, from, until }) =>
    effect.kind === 'clock' ? [{ from, until, ahead: effect.ahead }] : [],
  );
  const wallClock = (at: number): number =>
    at + (jumps.find(({ from, until }) => from <= at && at < until)?.ahead ?? 0);
  const incarnations = heard.incarnation ?? new Uint32Array(heard.at.length);
  let highest = -1;
  let last = wallClock(0);
  let usual = 1000;
  let next = 0;
  const spans: { from: number; until: number }[] = [];
  let since: number | undefined;
  for (let now = 0; now <= WINDOW.until; now += 100) {
    if (stalls.some(({ from, until }) => from <= now && now < until)) continue;
    // The timer fires before the queued heartbeats are read, as it does after a stall.
    const suspects = wallClock(now) - last > 3 * usual;
    if (suspects) since ??= now;
    else if (since !== undefined) {
      spans.push({ from: since, until: now });
      since = undefined;
    }
    for (; next < heard.at.length && heard.at[next]! <= now; next++) {
      // The naive sender restarts its sequence numbers at 0 in each incarnation.
      const firstSeq = heard.seq[incarnations.indexOf(incarnations[next]!)]!;
      const number = incarnations[next] === 0 ? heard.seq[next]! : heard.seq[next]! - firstSeq;
      if (number <= highest) continue;
      highest = number;
      usual = 0.8 * usual + 0.2 * (wallClock(heard.at[next]!) - last);
      last = wallClock(heard.at[next]!);
    }
  }
  if (since !== undefined) spans.push({ from: since, until: WINDOW.until });
  return spans;
}

export function triedRows(name: TroubleName, { recording, first, repaired }: Tried): Row[] {
  const { truth, observation } = recording.pairs[0]!;
  const crash = truth.lives.find(({ crashed, until }) => crashed && until < WINDOW.until);
  const restartAt = truth.lives.find(({ from }) => crash && from > crash.until)?.from ?? WINDOW.until;
  const down = crash ? [{ from: crash.until, until: restartAt }] : [];
  const opinion = (title: string, suspected: readonly Span[], strong = false): Row => ({
    name: title,
    strong,
    blocks: opinionBlocks(
      suspected.filter(({ until }) => until > WINDOW.from),
      down,
      WINDOW.until,
    ),
  });
  const clock = name === 'clock' ? [{ from: 32_000, until: 46_000, text: 'clock 20 s ahead' }] : [];
  return [
    {
      name: 'server',
      states: [
        ...truth.blocked.map((span) => ({ ...span, text: 'network down' })),
        ...down.map((span) => ({ ...span, text: 'crashed', bad: true })),
      ],
    },
    {
      name: 'observer',
      states: [...clock, ...observation.stalls.map((span) => ({ ...span, text: 'paused' }))],
    },
    { name: 'it hears', dots: Array.from(observation.heard.at) },
    opinion('first try', first, true),
    opinion('repaired', repaired),
  ];
}

export const drawTried = (name: TroubleName, outcome: Tried, width: number): string =>
  rows(triedRows(name, outcome), {
    ...WINDOW,
    width,
    label: `${TROUBLES[name].name}: what two detectors think`,
  });

// Experiment 2: how many gaps should an adaptive detector remember?

export const MEMORY: Span = { from: 60_000, until: 130_000 };
/** The window sizes, in gaps, that the quiz offers as answers. The picture has a row for each. */
const WINDOW_SIZES = [5, 30, 300];
const OUTAGE = { at: 20_000, for: 10_000 };

/** Simulates an outage followed by a crash, and then four hours without faults to count false positives. */
export function recordMemory(): Promise<SimulatedLabTrial> {
  return simulateLabTrial(
    planLabTrial('memory', {
      topology: { shape: 'star', senders: 1 },
      heartbeat: { interval: '1s' },
      warmup: '60s',
      background: [{ fault: 'latency', delay: '400ms', jitter: '350ms' }],
      phases: [
        {
          name: 'outage',
          for: '70s',
          faults: [
            { fault: 'partition', from: 'n1', at: `${OUTAGE.at}ms`, for: `${OUTAGE.for}ms` },
            { fault: 'crash', node: 'n1', at: '45s', for: '20s', exact: true },
          ],
        },
        { name: 'hours', for: '4h' },
      ],
    } as ScenarioInput),
  );
}

/**
 * Scores φ accrual with a window of `window` gaps. Returns the detection time in ms (`took`), the false
 * positives per hour (`alarms`) and the periods of suspicion.
 */
export function remembers(
  recording: SimulatedLabTrial,
  window: number,
): { readonly took: number; readonly alarms: number; readonly suspected: readonly Span[] } {
  const { crashes, falsePositives, suspected } = scoreLabDetector(recording, 'phi', { threshold: 3, window });
  return {
    took: crashes[0]!,
    alarms: falsePositives.length / 4,
    suspected,
  };
}

export function memoryRows(recording: SimulatedLabTrial, window: number): Row[] {
  const { truth, fresh } = recording.pairs[0]!;
  const down = [{ from: 105_000, until: 125_000 }];
  return [
    {
      name: 'server',
      states: [
        ...truth.blocked.map((span) => ({ ...span, text: 'network down' })),
        ...down.map((span) => ({ ...span, text: 'crashed', bad: true })),
      ],
    },
    { name: 'heard', dots: Array.from(fresh.at) },
    ...[...new Set([...WINDOW_SIZES, window])].map((gaps) => ({
      name: `${gaps} gaps`,
      strong: gaps === window,
      blocks: opinionBlocks(
        remembers(recording, gaps).suspected.filter(
          ({ from, until }) => until > MEMORY.from && from < MEMORY.until,
        ),
        down,
        MEMORY.until,
      ),
    })),
  ];
}

export const drawMemory = (recording: SimulatedLabTrial, window: number, width: number): string =>
  rows(memoryRows(recording, window), {
    ...MEMORY,
    width,
    label: 'An outage, then a crash: the opinions of detectors with different windows',
  });

// Static pictures and computed values that the site build inserts into the chapter's text.

export const stills: Stills = {
  async troubles(width) {
    return drawTried('restart', await tryOut('restart'), width);
  },
  async memory(width) {
    return drawMemory(await recordMemory(), 30, width);
  },
};

const formatDetectionTime = async (window: number): Promise<string> => {
  const { took: ms } = remembers(await recordMemory(), window);
  return Number.isFinite(ms) ? formatMeasuredSecondsNoBreak(ms) : 'more than 20\u00a0s';
};
const formatFalsePositiveRate = async (window: number): Promise<string> =>
  String(Math.round(remembers(await recordMemory(), window).alarms));

export const values: Values = {
  'took-5': () => formatDetectionTime(5),
  'took-30': () => formatDetectionTime(30),
  'took-300': () => formatDetectionTime(300),
  'alarms-5': () => formatFalsePositiveRate(5),
  'alarms-30': () => formatFalsePositiveRate(30),
  'alarms-300': () => formatFalsePositiveRate(300),
};
