/** The experiments of chapter 1 without their page. */

import { sum } from '../../../harness/base/stats/arrays.ts';
import {
  formatMeasuredSecondsNoBreak,
  formatSecondsOrMinutesInWords,
} from '../../../harness/base/util/format-time.ts';
import {
  firstPhase,
  plan,
  type Recording,
  Rng,
  record,
  type ScenarioInput,
  type TrialPlan,
} from '../../../harness/run/lab.ts';
import { pictureOf } from './detectors.ts';
import {
  momentAxis,
  type Row,
  rows,
  type Span,
  type Stills,
  ticksOf,
  timeline,
  type Values,
} from './draw.ts';
import { between, circle, line, moved, type Place, path, picture, text } from './svg.ts';

const MINUTE = 60_000;

// 1. Requests find the dead server

/** Requests in an hour of a quiet night. */
const RATE = 6;
const HOUR: Span = { from: 0, until: 60 * MINUTE };
const DEAD_AT = 20 * MINUTE;

/** Customers come independently of one another, so the time until the next one is exponential. */
export function requestRows(perHour: number): { readonly rows: Row[]; readonly unnoticed: number } {
  const random = new Rng(42, 'requests');
  const requests: number[] = [];
  for (let at = 0; at < 3 * HOUR.until; at += random.exponential(HOUR.until / perHour)) requests.push(at);
  const noticed = requests.find((at) => at > DEAD_AT) ?? HOUR.until;
  const minutes = (noticed - DEAD_AT) / MINUTE;
  return {
    unnoticed: noticed - DEAD_AT,
    rows: [
      { name: 'server', states: [{ from: DEAD_AT, until: HOUR.until, text: 'crashed', bad: true }] },
      { name: 'requests', dots: requests.filter((at) => at <= noticed) },
      {
        name: 'errors',
        blocks: [
          {
            from: DEAD_AT,
            until: noticed,
            kind: 'unnoticed',
            texts: [`undetected for ${minutes.toFixed(1)} minutes`, `${minutes.toFixed(1)} min`],
          },
          {
            from: noticed,
            until: HOUR.until,
            kind: 'right',
            texts: ['a customer has seen an error', 'detected'],
          },
        ],
      },
    ],
  };
}

/** @param isKnown false while the reader guesses */
export const drawRequests = (perHour: number, width: number, isKnown = true): string =>
  rows(isKnown ? requestRows(perHour).rows : requestRows(perHour).rows.slice(0, 2), {
    ...HOUR,
    ...(!isKnown && { now: DEAD_AT + MINUTE }),
    width,
    label: 'A crash, and the next request after it',
  });

export const NIGHTS = 100;
/** The reader looks for the number of requests with which a crash is noticed so soon, on average. */
export const SOON = 10_000;

/** How long the crash is unnoticed in typical nights: one from each hundredth of all possible ones, in mixed order. */
export const nights = (perHour: number): number[] =>
  Array.from({ length: NIGHTS }, (_, i) => {
    const share = (((37 * i + 32) % NIGHTS) + 0.5) / NIGHTS;
    return (-Math.log(1 - share) * HOUR.until) / perHour;
  });

export const average = (waits: readonly number[]): number => sum(waits) / waits.length;

/** Each mark is several times the one before it, so that seconds and an hour both fit. */
const WAITS = { '1 s': 1000, '10 s': SOON, '1 min': MINUTE, '10 min': 10 * MINUTE, '1 hour': 60 * MINUTE };

/** A dot for each of the first `count` nights, piled up where they are alike, and their average. */
export function drawNights(perHour: number, count: number, width: number): string {
  const floor = 168;
  const least = 250;
  const most = 100 * MINUTE;
  const x = (ms: number): number =>
    5 + ((width - 10) * Math.log(Math.max(ms, least) / least)) / Math.log(most / least);
  const waits = nights(perHour).slice(0, Math.max(1, count));
  const size = width > 500 ? 15 : 9;
  const piles = new Map<number, number>();
  const dots = waits.map((wait) => {
    const pile = Math.round(x(wait) / size);
    piles.set(pile, (piles.get(pile) ?? 0) + 1);
    return circle('dot', [pile * size, floor + size / 2 - size * piles.get(pile)!], 0.4 * size);
  });
  const mean = average(waits);
  const name = `average: ${formatSecondsOrMinutesInWords(mean)}`;
  return picture(width, floor + 20, `${waits.length} nights, ${name}`, [
    text('tick', [0, 12], `Time until detection, one dot per night (${waits.length})`),
    ...Object.entries(WAITS).flatMap(([mark, ms]) => [
      line('grid', [x(ms), 44], [x(ms), floor]),
      text('tick', [x(ms), floor + 16], mark, 'middle'),
    ]),
    line('thin', [0, floor], [width, floor]),
    ...dots,
    line('mark', [x(mean), 42], [x(mean), floor]),
    text('strong mine', [Math.min(x(mean), width - 76), 36], name, 'middle'),
  ]);
}

// 2. The interval

export const INTERVALS: Span = { from: 20_000, until: 50_000 };
/** The observer waits for so many intervals. */
const PATIENCE = 2.5;

/** A crash right after a heartbeat, which is the worst moment. */
export function recordInterval(interval: number): Promise<Recording> {
  const planned = (crash: number): TrialPlan => {
    const input = {
      topology: { shape: 'star', senders: 1 },
      heartbeat: { interval: `${interval}ms` },
      warmup: '20s',
      background: [{ fault: 'latency', delay: '150ms', jitter: '50ms' }],
      phases: [
        {
          name: 'crash',
          for: '30s',
          faults: [{ fault: 'crash', node: 'n1', at: `${crash}ms`, exact: true }],
        },
      ],
    } as ScenarioInput;
    return firstPhase(plan('interval', input));
  };
  // heartbeats follow a timetable with a random start
  const { offset } = planned(15_000).nodes.find(({ id }) => id === 'n1')!;
  const beat = offset + Math.ceil((35_000 - offset) / interval) * interval;
  return record(planned(Math.round(beat + 10 - INTERVALS.from)));
}

export const intervalPicture = (recording: Recording, interval: number): ReturnType<typeof pictureOf> =>
  pictureOf(recording, { detector: 'fixed', value: PATIENCE * interval }, INTERVALS);

export async function noticedAfter(interval: number): Promise<number> {
  const { suspected, down } = intervalPicture(await recordInterval(interval), interval);
  const crash = down[0]!.from;
  return (suspected.find(({ until }) => until > crash)?.from ?? Number.POSITIVE_INFINITY) - crash;
}

export const WANTED = 3000;
/** The longest interval with which the crash is noticed in time, among those that the reader can choose. */
async function longestInterval(): Promise<number> {
  for (let interval = 5000; ; interval -= 50) if ((await noticedAfter(interval)) <= WANTED) return interval;
}

// 3. Work, send, sleep

export const DRIFT: Span = { from: 0, until: 30_000 };
export const sentInAnHour = (work: number): number => Math.floor((60 * MINUTE) / (1000 + work));

/** How late the newest heartbeat was. */
export const lateAt = (work: number, at: number): number => Math.floor(at / (1000 + work)) * work;

/** It beats whenever its arm is at one of its ends. */
function drawMetronome(kind: string, name: string, foot: Place, interval: number, at: number): string {
  const angle = 0.55 * Math.cos((Math.PI * at) / interval);
  const pivot: Place = [0, -14];
  const tip: Place = [96 * Math.sin(angle), -14 - 96 * Math.cos(angle)];
  return moved(foot, [
    path('state', 'M-38 0l26-104h24l26 104z'),
    line(`arm ${kind}`, pivot, tip),
    circle(`server ${kind}`, between(pivot, tip, 0.75), at % interval < 150 ? 11 : 7),
    text('strong', [0, 18], `${name}: ${Math.floor(at / interval)} beats`, 'middle'),
  ]);
}

/** Two metronomes, and below them their beats. A line joins each heartbeat to the moment when it was due. */
export function drawDrift(work: number, at: number, width: number): string {
  const interval = 1000 + work;
  const { x } = momentAxis(width, DRIFT, 0);
  const should = 164;
  const does = 204;
  const apart = Math.min(170, width / 2 - 62);
  const late = `${(lateAt(work, at) / 1000).toFixed(2)} s`;
  const parts = [
    drawMetronome('side-0', 'should', [width / 2 - apart, 116], 1000, at),
    drawMetronome('side-1', 'does', [width / 2 + apart, 116], interval, at),
    text('soft', [width / 2, 58], 'late by', 'middle'),
    text(work > 0 ? 'large bad' : 'large', [width / 2, 80], late, 'middle'),
    line('grid', [0, should], [width, should]),
    line('grid', [0, does], [width, does]),
    ...ticksOf(DRIFT).map((tick) => text('tick', [x(tick.at), does + 24], tick.text, tick.anchor)),
  ];
  const radius = width > 500 ? 4 : 2.5;
  for (let beat = 1; beat * 1000 <= at; beat++) {
    const [due, sent]: [Place, Place] = [
      [x(beat * 1000), should],
      [x(beat * interval), does],
    ];
    if (beat * interval <= at) parts.push(line('thin', due, sent), circle('server side-1', sent, radius));
    parts.push(circle('server side-0', due, radius));
  }
  return picture(width, does + 30, `A sender that is ${late} behind schedule`, parts);
}

// Pictures and numbers of the text

export const stills: Stills = {
  async requests(width) {
    return drawNights(RATE, NIGHTS, width);
  },
  async interval(width) {
    const picture = intervalPicture(await recordInterval(1000), 1000);
    return timeline({ ...picture, width, label: 'A heartbeat every second, and a crash' });
  },
  async drift(width) {
    return drawDrift(40, DRIFT.until, width);
  },
};

const count = (value: number): string => value.toLocaleString('en');

export const values: Values = {
  rate: async () => String(RATE),
  'first-request': async () => `${Math.round(requestRows(RATE).unnoticed / MINUTE)} minutes`,
  'soon-rate': async () => String(HOUR.until / SOON),
  'soon-longer': async () => String(nights(HOUR.until / SOON).filter((wait) => wait > SOON).length),
  'longest-ms': async () => String(await longestInterval()),
  longest: async () => formatMeasuredSecondsNoBreak(await longestInterval()),
  'longest-took': async () => formatMeasuredSecondsNoBreak(await noticedAfter(await longestInterval())),
  'longest-count': async () => count(Math.round((60 * MINUTE) / (await longestInterval()))),
  sent: async () => count(sentInAnHour(40)),
  behind: async () => String(1000 / 40),
};
