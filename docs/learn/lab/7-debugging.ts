/** The experiments of chapter 7 without their page. */

import { sum } from '../../../harness/base/stats/arrays.ts';
import { judge, plan, type Recording, record, type ScenarioInput } from '../../../harness/run/lab.ts';
import { momentAxis, type Span, type Stills, ticksOf, type Values } from './draw.ts';
import { box, circle, line, picture, text } from './svg.ts';

const NETWORK = [{ fault: 'latency', delay: '100ms', jitter: '80ms' }] as const;

// 1. Five alarms

export const ALARM: Span = { from: 10_000, until: 40_000 };
export const TIMEOUT = 2500;

interface Alarm {
  /** What the reader can say. */
  readonly name: string;
  readonly faults: readonly object[];
  readonly clue: string;
}

/** In the order in which the reader meets them. */
export const ALARMS: readonly Alarm[] = [
  {
    name: 'the server paused',
    faults: [{ fault: 'pause', node: 'n2', at: '12s', for: '5s' }],
    clue: 'Only B was silent, it came back by itself, and no number is missing. A look at its garbage collection will show more.',
  },
  {
    name: 'the observer paused',
    faults: [{ fault: 'stall', node: 'observer', at: '12s', for: '5s' }],
    clue: 'All three fell silent at the same moment, and then everything arrived at once. The heartbeats had arrived, but the observer was not reading them.',
  },
  {
    name: 'the network was down',
    faults: [{ fault: 'partition', from: ['n1', 'n2'], at: '12s', for: '6s' }],
    clue: 'A and B are in the same room, and C is not. Their sequence numbers kept rising, but those heartbeats never arrived: see the hollow dots.',
  },
  {
    name: 'heartbeats got lost',
    faults: [{ fault: 'loss', rate: '45%' }],
    clue: 'There are gaps everywhere, and now and then two or three in a row. Nothing has stopped.',
  },
  {
    name: 'the server crashed',
    faults: [{ fault: 'crash', node: 'n2', at: '12s', exact: true }],
    clue: 'B is silent and stays silent, while A in the same room is fine. This is the alarm that you wanted.',
  },
];

export function recordAlarm(index: number): Promise<Recording> {
  return record(
    plan(`alarm-${index}`, {
      topology: { shape: 'star', senders: 3 },
      heartbeat: { interval: '1s' },
      warmup: '10s',
      background: [...NETWORK],
      phases: [{ name: 'alarm', for: '30s', faults: ALARMS[index]!.faults }],
    } as unknown as ScenarioInput),
  );
}

/** What the observer knows about one server. */
export interface Heard {
  readonly name: string;
  readonly beats: readonly { readonly at: number; readonly number: number }[];
  /** Numbers that never came: where they belong, and when the next heartbeat showed that. */
  readonly missing: readonly { readonly at: number; readonly known: number }[];
  readonly alarms: readonly Span[];
}

export function heardIn({ pairs, trial }: Recording): Heard[] {
  return pairs.map(({ fresh, observation }, i): Heard => {
    const own: Recording = { trial, pairs: [pairs[i]!], scope: UNSCORED };
    const { suspected } = judge(own, 'fixed', { timeout: `${TIMEOUT}ms` });
    // these servers count what they send, as in chapter 1; `seq` counts places in the timetable, which a pause skips
    const sent = [...fresh.sentAt, ...observation.lost.sentAt].sort((a, b) => a - b);
    const beats = Array.from(fresh.at, (at, row) => ({ at, number: sent.indexOf(fresh.sentAt[row]!) }));
    const missing = beats.slice(1).flatMap(({ at, number }, row) => {
      const before = beats[row]!;
      const steps = number - before.number;
      return Array.from({ length: steps - 1 }, (_, k) => ({
        at: before.at + ((at - before.at) * (k + 1)) / steps,
        known: at,
      }));
    });
    const alarms = suspected
      .filter(({ until }) => until > ALARM.from)
      // an alarm that ends at once was raised all the same
      .map(({ from, until }) => ({ from, until: Math.max(until, from + 500) }));
    return { name: 'ABC'[i]!, beats, missing, alarms };
  });
}

/** The servers for which an alarm has been raised so far. */
export const accused = (all: readonly Heard[], now: number): string[] =>
  all.filter(({ alarms }) => alarms.some(({ from }) => from <= now)).map(({ name }) => name);

const UNSCORED: Recording['scope'] = {
  views: [],
  planned: 0,
  unwatched: 0,
  blocks: [],
  cuts: [],
  maxPairsPerFault: 1,
  failovers: [],
  observedTime: 0,
  reachable: 0,
};

const ROW = 66;

/** Heartbeats that arrive together stand on one another. A long silence has the numbers before and after it. */
export function drawAlarm(all: readonly Heard[], now: number, width: number): string {
  const { x } = momentAxis(width - 6, ALARM, 22);
  const floor = ROW * all.length;
  const radius = width > 500 ? 4.5 : 3.5;
  const parts = ticksOf(ALARM).flatMap(({ at, text: mark, anchor }) => [
    line('grid', [x(at), 8], [x(at), floor]),
    text('tick', [x(at), floor + 16], mark, anchor),
  ]);
  all.forEach(({ name, beats, missing, alarms }, i) => {
    const y = ROW * i + 40;
    parts.push(text('strong', [0, y + 4], name), line('thin', [x(ALARM.from), y], [x(now), y]));
    for (const { from, until } of alarms.filter((one) => one.from <= now)) {
      const wide = Math.max(2, x(Math.min(until, now)) - x(from));
      parts.push(box('wrong', [x(from), y + 8], wide, 14));
      if (wide > 44) parts.push(text('on-wrong', [x(from) + wide / 2, y + 19], 'alarm', 'middle'));
    }
    const come = beats.filter(({ at }) => ALARM.from <= at && at <= now);
    let pile = 0;
    come.forEach(({ at, number }, row) => {
      const before = come[row - 1];
      pile = before && at - before.at < 100 ? pile + 1 : 0;
      parts.push(circle('dot', [x(at), y - 7 * pile], radius));
      if (before && at - before.at > TIMEOUT && x(at) - x(before.at) > 50)
        parts.push(
          text('tick', [x(before.at) + 2, y - 9], `#${before.number}`),
          text('tick', [x(at) - 6, y - 9], `#${number}`, 'end'),
        );
    });
    for (const { at, known } of missing)
      if (at >= ALARM.from && known <= now) parts.push(circle('server missing', [x(at), y], radius));
  });
  if (now < ALARM.until) parts.push(line('now', [x(now), 8], [x(now), floor]));
  const told = all.map(({ name, missing, alarms }) => {
    const lacks = missing.filter(({ at, known }) => at >= ALARM.from && known <= now).length;
    const raised = alarms.filter(({ from }) => from <= now);
    return `${name}: alarms ${raised.length}, missing numbers ${lacks}${raised.some(({ until }) => until >= now) ? ', still silent' : ''}`;
  });
  return picture(width, floor + 22, `Heartbeats of three servers. ${told.join('. ')}`, parts);
}

// 2. A week of alarms

export const DAYS = 7;
const HOURS = 23;
/** Real trouble, by day and hour. */
const INCIDENTS = [
  { day: 2, hour: 9 },
  { day: 5, hour: 17 },
] as const;

export interface Week {
  /** Alarms in each hour, from Monday on. */
  readonly hours: readonly number[];
  readonly incidents: readonly number[];
}

/** Seven days with a few lost heartbeats, and with a broken switch on two of them. */
export async function week(): Promise<Week> {
  const hours: number[] = [];
  for (let day = 0; day < DAYS; day++) {
    const incident = INCIDENTS.find((one) => one.day === day);
    const recording = await record(
      plan(
        `day-${day}`,
        {
          topology: { shape: 'star', senders: 1 },
          heartbeat: { interval: '10s' },
          warmup: '1m',
          background: [...NETWORK, { fault: 'loss', rate: '4%' }],
          phases: [
            {
              name: 'day',
              for: `${HOURS}h`,
              faults: incident ? [{ fault: 'loss', rate: '45%', at: `${incident.hour}h`, for: '50m' }] : [],
            },
          ],
        } as unknown as ScenarioInput,
        42 + day,
      ),
    );
    const { falsePositives } = judge(recording, 'fixed', { timeout: '25s' });
    const count = Array.from({ length: HOURS }, () => 0);
    for (const { at } of falsePositives) count[Math.min(HOURS - 1, Math.floor((at - 60_000) / 3_600_000))]!++;
    hours.push(...count);
  }
  return { hours, incidents: INCIDENTS.map(({ day, hour }) => day * HOURS + hour) };
}

/** How often somebody is called, and how many incidents that finds. */
export function calls(
  { hours, incidents }: Week,
  least: number,
): { readonly called: number; readonly found: number } {
  const called = hours.filter((count) => count >= least).length;
  return { called, found: incidents.filter((hour) => hours[hour]! >= least).length };
}

/** The lowest limit that finds both incidents and calls nobody for anything else. */
export function bestLimit(all: Week): number {
  for (let least = 1; ; least++) if (calls(all, least).called <= all.incidents.length) return least;
}

const HEIGHT = 220;
const n = (value: number): string => value.toFixed(1);

export function drawWeek({ hours, incidents }: Week, least: number, width: number): string {
  const bottom = HEIGHT - 24;
  const most = Math.max(...hours, 10);
  const wide = width / hours.length;
  const y = (count: number): number => bottom - (count / most) * (bottom - 24);
  const parts = ['Mon', 'Tue', 'Wed', 'Thu', 'Fri', 'Sat', 'Sun'].map(
    (day, i) =>
      `<line class="grid" x1="${n(i * HOURS * wide)}" x2="${n(i * HOURS * wide)}" y1="20" y2="${bottom}"/><text class="tick" x="${n(i * HOURS * wide + 4)}" y="${bottom + 16}">${day}</text>`,
  );
  hours.forEach((count, i) => {
    if (count === 0) return;
    const kind = count < least ? 'state' : incidents.includes(i) ? 'right' : 'wrong';
    parts.push(
      `<rect class="${kind}" x="${n(i * wide)}" y="${n(y(count))}" width="${n(Math.max(2, wide - 0.5))}" height="${n(bottom - y(count))}"/>`,
    );
  });
  parts.push(
    `<line class="now" x1="0" x2="${width}" y1="${n(y(least - 0.5))}" y2="${n(y(least - 0.5))}"/>`,
    '<text class="tick" x="0" y="11">↑ alarms in an hour</text>',
  );
  return `<svg viewBox="0 0 ${width} ${HEIGHT}" width="${width}" height="${HEIGHT}" role="img" aria-label="Alarms in each hour of a week, and the threshold for paging someone">${parts.join('')}</svg>`;
}

// Pictures and numbers of the text

export const stills: Stills = {
  async alarm(width) {
    return drawAlarm(heardIn(await recordAlarm(1)), ALARM.until, width);
  },
  async week(width) {
    return drawWeek(await week(), 4, width);
  },
};

export const values: Values = {
  total: async () => String(sum((await week()).hours)),
  limit: async () => String(bestLimit(await week())),
  'called-1': async () => String(calls(await week(), 1).called),
};
