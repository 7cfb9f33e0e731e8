/** The experiments of chapter 3 without their page: a detector as most people write it first, and what breaks it. */

import { formatMeasuredSecondsNoBreak } from '../../../harness/base/util/format-time.ts';
import {
  firstPhase,
  judge,
  plan,
  type Recording,
  record,
  type ScenarioInput,
} from '../../../harness/run/lab.ts';
import { opinionBlocks, type Row, rows, type Span, type Stills, type Values } from './draw.ts';

export const WINDOW: Span = { from: 20_000, until: 60_000 };
const LIFE = WINDOW.until - WINDOW.from;

interface Trouble {
  readonly name: string;
  readonly faults: readonly object[];
  /** The line of the first try that goes wrong; undefined if it copes. */
  readonly line: number | undefined;
  readonly why: string;
}

/** The code that the page shows, line by line. */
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

const lineOf = (part: string): number => FIRST_TRY.findIndex((line) => line.includes(part));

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
    line: lineOf('number <= highest'),
    why: 'After a restart, the server counts from 1 again. The observer ignores all its heartbeats, for as long as it ran before.',
  },
  clock: {
    name: 'Somebody sets the clock',
    faults: [{ fault: 'clock-jump', node: 'observer', by: '20s', at: '12s', for: '14s' }],
    line: lineOf('> 3 * usual'),
    why: 'The wall clock jumps forward by 20 seconds. All at once, every server has been silent for 20 seconds. When the clock is set back, the detector learns a negative gap, and is wrong for even longer.',
  },
  pause: {
    name: 'The observer pauses',
    faults: [{ fault: 'stall', node: 'observer', at: '12s', for: '6s' }],
    line: lineOf('> 3 * usual'),
    why: 'The observer slept for 6 seconds. When it wakes up, its timer runs first, while the heartbeats are still waiting to be read.',
  },
  outage: {
    name: 'An outage, then a crash',
    faults: [
      { fault: 'partition', from: 'n1', at: '6s', for: '12s' },
      { fault: 'crash', node: 'n1', at: '22s', exact: true },
    ],
    line: lineOf('0.8 * usual'),
    why: 'It learned the outage as a normal gap. Now its timeout is much longer, so it detects the next crash late.',
  },
} as const satisfies Readonly<Record<string, Trouble>>;

export type TroubleName = keyof typeof TROUBLES;

export interface Tried {
  readonly recording: Recording;
  readonly first: readonly Span[];
  readonly repaired: readonly Span[];
}

export async function tryOut(name: TroubleName): Promise<Tried> {
  const input = {
    topology: { shape: 'star', senders: 1 },
    heartbeat: { interval: '1s' },
    warmup: '20s',
    background: [{ fault: 'latency', delay: '100ms', jitter: '50ms' }],
    phases: [{ name: 'trouble', for: `${LIFE}ms`, faults: TROUBLES[name].faults }],
  } as unknown as ScenarioInput;
  const recording = await record(firstPhase(plan('trouble', input)));
  // a monotonic clock does not jump
  const cured =
    name === 'clock'
      ? await record(
          firstPhase(plan('trouble', { ...input, phases: [{ ...input.phases![0]!, faults: [] }] })),
        )
      : recording;
  const { suspected } = judge(cured, 'fixed', { timeout: '3s' });
  return {
    recording,
    first: firstTry(recording),
    repaired: suspected.filter(({ from, until }) => until - from > 50),
  };
}

/** Runs the code that the page shows, on the clock of the observer. */
function firstTry({ trial, pairs }: Recording): Span[] {
  const { heard, stalls } = pairs[0]!.observation;
  const jumps = trial.plan.faultEvents.flatMap(({ effect, from, until }) =>
    effect.kind === 'clock' ? [{ from, until, ahead: effect.ahead }] : [],
  );
  const wall = (at: number): number =>
    at + (jumps.find(({ from, until }) => from <= at && at < until)?.ahead ?? 0);
  const lives = heard.incarnation ?? new Uint32Array(heard.at.length);
  let highest = -1;
  let last = wall(0);
  let usual = 1000;
  let next = 0;
  const spans: { from: number; until: number }[] = [];
  let since: number | undefined;
  for (let now = 0; now <= WINDOW.until; now += 100) {
    if (stalls.some(({ from, until }) => from <= now && now < until)) continue;
    // the timer runs first, and then the messages that have arrived
    const suspects = wall(now) - last > 3 * usual;
    if (suspects) since ??= now;
    else if (since !== undefined) {
      spans.push({ from: since, until: now });
      since = undefined;
    }
    for (; next < heard.at.length && heard.at[next]! <= now; next++) {
      // each life of the sender begins with number 0
      const firstOfLife = heard.seq[lives.indexOf(lives[next]!)]!;
      const number = lives[next] === 0 ? heard.seq[next]! : heard.seq[next]! - firstOfLife;
      if (number <= highest) continue;
      highest = number;
      usual = 0.8 * usual + 0.2 * (wall(heard.at[next]!) - last);
      last = wall(heard.at[next]!);
    }
  }
  if (since !== undefined) spans.push({ from: since, until: WINDOW.until });
  return spans;
}

export function triedRows(name: TroubleName, { recording, first, repaired }: Tried): Row[] {
  const { truth, observation } = recording.pairs[0]!;
  const crash = truth.lives.find(({ crashed, until }) => crashed && until < WINDOW.until);
  const back = truth.lives.find(({ from }) => crash && from > crash.until)?.from ?? WINDOW.until;
  const down = crash ? [{ from: crash.until, until: back }] : [];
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

export const drawTried = (name: TroubleName, tried: Tried, width: number): string =>
  rows(triedRows(name, tried), {
    ...WINDOW,
    width,
    label: `${TROUBLES[name].name}: what two detectors think`,
  });

// 2. How much should it remember?

export const MEMORY: Span = { from: 60_000, until: 130_000 };
/** The answers of the question. The picture has a row for each. */
const MEMORIES = [5, 30, 300];
const OUTAGE = { at: 20_000, for: 10_000 };

/** An outage, a crash after it, and then hours in which nothing crashes. */
export function recordMemory(): Promise<Recording> {
  return record(
    plan('memory', {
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

/** The detector of the experiment, φ, with a memory of so many gaps. */
export function remembers(
  recording: Recording,
  window: number,
): { readonly took: number; readonly alarms: number; readonly suspected: readonly Span[] } {
  const { crashes, falsePositives, suspected } = judge(recording, 'phi', { threshold: 3, window });
  return {
    took: crashes[0]!,
    alarms: falsePositives.length / 4,
    suspected,
  };
}

export function memoryRows(recording: Recording, window: number): Row[] {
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
    ...[...new Set([...MEMORIES, window])].map((gaps) => ({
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

export const drawMemory = (recording: Recording, window: number, width: number): string =>
  rows(memoryRows(recording, window), {
    ...MEMORY,
    width,
    label: 'An outage, then a crash: the opinions of detectors with different windows',
  });

// Pictures and numbers of the text

export const stills: Stills = {
  async troubles(width) {
    return drawTried('restart', await tryOut('restart'), width);
  },
  async memory(width) {
    return drawMemory(await recordMemory(), 30, width);
  },
};

const took = async (window: number): Promise<string> => {
  const { took: ms } = remembers(await recordMemory(), window);
  return Number.isFinite(ms) ? formatMeasuredSecondsNoBreak(ms) : 'more than 20\u00a0s';
};
const alarms = async (window: number): Promise<string> =>
  String(Math.round(remembers(await recordMemory(), window).alarms));

export const values: Values = {
  'took-5': () => took(5),
  'took-30': () => took(30),
  'took-300': () => took(300),
  'alarms-5': () => alarms(5),
  'alarms-30': () => alarms(30),
  'alarms-300': () => alarms(300),
};
