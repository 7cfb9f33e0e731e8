/**
 * Simulations and drawings for chapter 3: a naive detector and the faults that break it. This file uses no
 * DOM, so the site build runs it too.
 */

import {
  planLabTrial,
  type ScenarioInput,
  type SimulatedLabTrial,
  scoreLabDetector,
  simulateLabTrial,
  truncateToFirstPhase,
} from '../../../harness/run/lab.ts';
import {
  classifySuspicionBlocks,
  drawTimelineRows,
  type LabelledTimelineRow,
  type StaticPictureRenderers,
  type TextPlaceholderValues,
  type TimelineSpan,
} from './draw.ts';
import { formatMeasuredSecondsNoBreak } from './no-break.ts';

export const NAIVE_DETECTOR_WINDOW: TimelineSpan = { from: 20_000, until: 60_000 };
const PHASE_LENGTH_MS = NAIVE_DETECTOR_WINDOW.until - NAIVE_DETECTOR_WINDOW.from;

interface FaultCase {
  readonly name: string;
  readonly faults: readonly object[];
  /**
   * The index of the line in `NAIVE_DETECTOR_SOURCE_LINES` that this fault breaks, or undefined if the naive
   * detector handles the fault correctly.
   */
  readonly line: number | undefined;
  readonly why: string;
}

/** The source of the naive detector, split into lines for the page to display. */
export const NAIVE_DETECTOR_SOURCE_LINES = `let highest = 0;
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

const findSourceLine = (part: string): number =>
  NAIVE_DETECTOR_SOURCE_LINES.findIndex((line) => line.includes(part));

/** The faults that the reader can inject into the naive detector, each with an explanation of the result. */
export const NAIVE_DETECTOR_FAULT_CASES = {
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
    faults: [{ fault: 'clock-jump', node: 'observer', clock: 'wall', by: '20s', at: '12s', for: '14s' }],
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

export type FaultCaseName = keyof typeof NAIVE_DETECTOR_FAULT_CASES;

/** How two detectors behaved under one fault: the naive detector of chapter 3, and its repaired version. */
export interface FaultCaseOutcome {
  readonly labTrial: SimulatedLabTrial;
  /** The periods in which the naive detector suspected the server. */
  readonly first: readonly TimelineSpan[];
  /** The periods in which the repaired detector, a fixed timeout of 3 s, suspected the server. */
  readonly repaired: readonly TimelineSpan[];
}

export async function simulateFaultCase(name: FaultCaseName): Promise<FaultCaseOutcome> {
  const input = {
    topology: { shape: 'star', senders: 1 },
    heartbeat: { interval: '1s' },
    warmup: '20s',
    background: [{ fault: 'latency', delay: '100ms', jitter: '50ms' }],
    phases: [
      { name: 'trouble', for: `${PHASE_LENGTH_MS}ms`, faults: NAIVE_DETECTOR_FAULT_CASES[name].faults },
    ],
  } as unknown as ScenarioInput;
  const labTrial = await simulateLabTrial(truncateToFirstPhase(planLabTrial('trouble', input)));
  const { suspected } = scoreLabDetector(labTrial, 'fixed', { timeout: '3s' });
  return {
    labTrial,
    first: replayNaiveDetector(labTrial),
    repaired: suspected.filter(({ from, until }) => until - from > 50),
  };
}

/**
 * Replays the heartbeats through the logic of `NAIVE_DETECTOR_SOURCE_LINES` on the observer's wall clock, and
 * returns the periods of suspicion.
 */
function replayNaiveDetector({ trial, pairs }: SimulatedLabTrial): TimelineSpan[] {
  const { heard, stalls } = pairs[0]!.observation;
  const jumps = trial.plan.faultEvents.flatMap(({ effect, from, until }) =>
    effect.kind === 'wall-clock' ? [{ from, until, ahead: effect.by }] : [],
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
  for (let now = 0; now <= NAIVE_DETECTOR_WINDOW.until; now += 100) {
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
  if (since !== undefined) spans.push({ from: since, until: NAIVE_DETECTOR_WINDOW.until });
  return spans;
}

export function buildFaultCaseRows(
  name: FaultCaseName,
  { labTrial, first, repaired }: FaultCaseOutcome,
): LabelledTimelineRow[] {
  const { truth, observation } = labTrial.pairs[0]!;
  const crash = truth.lives.find(({ crashed, until }) => crashed && until < NAIVE_DETECTOR_WINDOW.until);
  const restartAt =
    truth.lives.find(({ from }) => crash && from > crash.until)?.from ?? NAIVE_DETECTOR_WINDOW.until;
  const down = crash ? [{ from: crash.until, until: restartAt }] : [];
  const opinion = (
    title: string,
    suspected: readonly TimelineSpan[],
    strong = false,
  ): LabelledTimelineRow => ({
    name: title,
    strong,
    blocks: classifySuspicionBlocks(
      suspected.filter(({ until }) => until > NAIVE_DETECTOR_WINDOW.from),
      down,
      NAIVE_DETECTOR_WINDOW.until,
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

export const drawFaultCaseOutcome = (name: FaultCaseName, outcome: FaultCaseOutcome, width: number): string =>
  drawTimelineRows(buildFaultCaseRows(name, outcome), {
    ...NAIVE_DETECTOR_WINDOW,
    width,
    label: `${NAIVE_DETECTOR_FAULT_CASES[name].name}: what two detectors think`,
  });

// Experiment 2: how many gaps should an adaptive detector remember?

export const WINDOW_SIZE_EXPERIMENT_SPAN: TimelineSpan = { from: 60_000, until: 130_000 };
/**
 * The sizes of the φ detector's sliding window, in gaps, that the quiz offers as answers. The picture has a
 * row for each size.
 */
const WINDOW_SIZES = [5, 30, 300];
const OUTAGE = { at: 20_000, for: 10_000 };

/** Simulates an outage followed by a crash, and then four hours without faults to count false positives. */
export function simulateWindowSizeExperiment(): Promise<SimulatedLabTrial> {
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
export function scorePhiWithWindowSize(
  labTrial: SimulatedLabTrial,
  window: number,
): { readonly took: number; readonly alarms: number; readonly suspected: readonly TimelineSpan[] } {
  const { crashes, falsePositives, suspected } = scoreLabDetector(labTrial, 'phi', { threshold: 3, window });
  return {
    took: crashes[0]!,
    alarms: falsePositives.length / 4,
    suspected,
  };
}

export function buildWindowSizeRows(labTrial: SimulatedLabTrial, window: number): LabelledTimelineRow[] {
  const { truth, fresh } = labTrial.pairs[0]!;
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
      blocks: classifySuspicionBlocks(
        scorePhiWithWindowSize(labTrial, gaps).suspected.filter(
          ({ from, until }) =>
            until > WINDOW_SIZE_EXPERIMENT_SPAN.from && from < WINDOW_SIZE_EXPERIMENT_SPAN.until,
        ),
        down,
        WINDOW_SIZE_EXPERIMENT_SPAN.until,
      ),
    })),
  ];
}

export const drawWindowSizeComparison = (
  labTrial: SimulatedLabTrial,
  window: number,
  width: number,
): string =>
  drawTimelineRows(buildWindowSizeRows(labTrial, window), {
    ...WINDOW_SIZE_EXPERIMENT_SPAN,
    width,
    label: 'An outage, then a crash: the opinions of detectors with different windows',
  });

// Static pictures and computed values that the site build inserts into the chapter's text.

export const stills: StaticPictureRenderers = {
  async troubles(width) {
    return drawFaultCaseOutcome('restart', await simulateFaultCase('restart'), width);
  },
  async memory(width) {
    return drawWindowSizeComparison(await simulateWindowSizeExperiment(), 30, width);
  },
};

const formatDetectionTime = async (window: number): Promise<string> => {
  const { took: ms } = scorePhiWithWindowSize(await simulateWindowSizeExperiment(), window);
  return Number.isFinite(ms) ? formatMeasuredSecondsNoBreak(ms) : 'more than 20\u00a0s';
};
const formatFalsePositiveRate = async (window: number): Promise<string> =>
  String(Math.round(scorePhiWithWindowSize(await simulateWindowSizeExperiment(), window).alarms));

export const values: TextPlaceholderValues = {
  'took-5': () => formatDetectionTime(5),
  'took-30': () => formatDetectionTime(30),
  'took-300': () => formatDetectionTime(300),
  'alarms-5': () => formatFalsePositiveRate(5),
  'alarms-30': () => formatFalsePositiveRate(30),
  'alarms-300': () => formatFalsePositiveRate(300),
};
