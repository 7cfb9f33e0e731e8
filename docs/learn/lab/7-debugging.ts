/**
 * Simulations and drawings for chapter 7 (debugging). This file uses no DOM, so the site build runs it too.
 */

import { sum } from '../../../harness/base/stats/arrays.ts';
import {
  planLabTrial,
  type ScenarioInput,
  type SimulatedLabTrial,
  scoreLabDetector,
  simulateLabTrial,
} from '../../../harness/run/lab.ts';
import {
  computeTimeAxisTicks,
  createTimelineScale,
  type StaticPictureRenderers,
  type TextPlaceholderValues,
  type TimelineSpan,
} from './draw.ts';
import { svgCircle, svgLine, svgRect, svgRootElement, svgText } from './svg.ts';

const NETWORK = [{ fault: 'latency', delay: '100ms', jitter: '80ms' }] as const;

// Experiment 1: the reader diagnoses the causes of five alarms.

export const ALARM_QUIZ_WINDOW: TimelineSpan = { from: 10_000, until: 40_000 };
export const ALARM_QUIZ_TIMEOUT_MS = 2500;

interface QuizCase {
  /** The true cause of the alarm, worded as on the answer button. */
  readonly name: string;
  readonly faults: readonly object[];
  readonly clue: string;
}

/** The incidents whose causes the reader must diagnose in the quiz, in the order in which they appear. */
export const ALARM_QUIZ_CASES: readonly QuizCase[] = [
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

export function simulateAlarmQuizCase(index: number): Promise<SimulatedLabTrial> {
  return simulateLabTrial(
    planLabTrial(`alarm-${index}`, {
      topology: { shape: 'star', senders: 3 },
      heartbeat: { interval: '1s' },
      warmup: '10s',
      background: [...NETWORK],
      phases: [{ name: 'alarm', for: '30s', faults: ALARM_QUIZ_CASES[index]!.faults }],
    } as unknown as ScenarioInput),
  );
}

/** What the observer saw of one server: its heartbeats, the missing sequence numbers and the alarms. */
export interface ObservedServerHistory {
  readonly name: string;
  readonly beats: readonly { readonly at: number; readonly number: number }[];
  /**
   * Heartbeats that never arrived: the interpolated arrival time (`at`), and the time at which the next
   * heartbeat revealed the loss (`known`).
   */
  readonly missing: readonly { readonly at: number; readonly known: number }[];
  readonly alarms: readonly TimelineSpan[];
}

export function buildObservedServerHistories({ pairs, trial }: SimulatedLabTrial): ObservedServerHistory[] {
  return pairs.map(({ fresh, observation }, i): ObservedServerHistory => {
    const singleLink: SimulatedLabTrial = { trial, pairs: [pairs[i]!], scope: EMPTY_SCOPE };
    const { suspected } = scoreLabDetector(singleLink, 'fixed', { timeout: `${ALARM_QUIZ_TIMEOUT_MS}ms` });
    // The picture numbers the heartbeats that a server actually sent, as in chapter 1. `seq` cannot be used,
    // because it counts scheduled heartbeats, including those that a pause prevented.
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
      .filter(({ until }) => until > ALARM_QUIZ_WINDOW.from)
      // Draw each alarm at least 500 ms long, so that the reader can see even a very short one.
      .map(({ from, until }) => ({ from, until: Math.max(until, from + 500) }));
    return { name: 'ABC'[i]!, beats, missing, alarms };
  });
}

/** Returns the names of the servers for which an alarm has been raised by time `now`. */
export const serverNamesWithAlarms = (servers: readonly ObservedServerHistory[], now: number): string[] =>
  servers.filter(({ alarms }) => alarms.some(({ from }) => from <= now)).map(({ name }) => name);

const EMPTY_SCOPE: SimulatedLabTrial['scope'] = {
  views: [],
  planned: 0,
  unwatched: 0,
  moments: undefined,
  blocks: [],
  cuts: [],
  maxPairsPerFault: 1,
  failovers: [],
  observedTime: 0,
  reachable: 0,
  uptime: 0,
  rewarming: 0,
};

const ROW_HEIGHT_PX = 66;

/**
 * Draws each server's heartbeats and alarms up to time `now`. Heartbeats that arrive together are stacked,
 * and a long gap is labelled with the sequence numbers on both sides.
 */
export function drawAlarmQuizTimeline(
  servers: readonly ObservedServerHistory[],
  now: number,
  width: number,
): string {
  const { x } = createTimelineScale(width - 6, ALARM_QUIZ_WINDOW, 22);
  const floor = ROW_HEIGHT_PX * servers.length;
  const radius = width > 500 ? 4.5 : 3.5;
  const parts = computeTimeAxisTicks(ALARM_QUIZ_WINDOW).flatMap(({ at, text: mark, anchor }) => [
    svgLine('grid', [x(at), 8], [x(at), floor]),
    svgText('tick', [x(at), floor + 16], mark, anchor),
  ]);
  servers.forEach(({ name, beats, missing, alarms }, i) => {
    const y = ROW_HEIGHT_PX * i + 40;
    parts.push(
      svgText('strong', [0, y + 4], name),
      svgLine('thin', [x(ALARM_QUIZ_WINDOW.from), y], [x(now), y]),
    );
    for (const { from, until } of alarms.filter((alarm) => alarm.from <= now)) {
      const barWidth = Math.max(2, x(Math.min(until, now)) - x(from));
      parts.push(svgRect('wrong', [x(from), y + 8], barWidth, 14));
      if (barWidth > 44) parts.push(svgText('on-wrong', [x(from) + barWidth / 2, y + 19], 'alarm', 'middle'));
    }
    const arrived = beats.filter(({ at }) => ALARM_QUIZ_WINDOW.from <= at && at <= now);
    let pile = 0;
    arrived.forEach(({ at, number }, row) => {
      const before = arrived[row - 1];
      pile = before && at - before.at < 100 ? pile + 1 : 0;
      parts.push(svgCircle('dot', [x(at), y - 7 * pile], radius));
      if (before && at - before.at > ALARM_QUIZ_TIMEOUT_MS && x(at) - x(before.at) > 50)
        parts.push(
          svgText('tick', [x(before.at) + 2, y - 9], `#${before.number}`),
          svgText('tick', [x(at) - 6, y - 9], `#${number}`, 'end'),
        );
    });
    for (const { at, known } of missing)
      if (at >= ALARM_QUIZ_WINDOW.from && known <= now)
        parts.push(svgCircle('server missing', [x(at), y], radius));
  });
  if (now < ALARM_QUIZ_WINDOW.until) parts.push(svgLine('now', [x(now), 8], [x(now), floor]));
  const summaries = servers.map(({ name, missing, alarms }) => {
    const missingCount = missing.filter(
      ({ at, known }) => at >= ALARM_QUIZ_WINDOW.from && known <= now,
    ).length;
    const raised = alarms.filter(({ from }) => from <= now);
    return `${name}: alarms ${raised.length}, missing numbers ${missingCount}${raised.some(({ until }) => until >= now) ? ', still silent' : ''}`;
  });
  return svgRootElement(width, floor + 22, `Heartbeats of three servers. ${summaries.join('. ')}`, parts);
}

// Experiment 2: choose how many alarms per hour should page the on-call engineer.

export const SIMULATED_DAY_COUNT = 7;
const HOURS_PER_TRIAL = 23;
/** The two real network incidents in the simulated week, as zero-based day and hour. */
const INCIDENTS = [
  { day: 2, hour: 9 },
  { day: 5, hour: 17 },
] as const;

export interface WeekOfAlarms {
  /** The number of alarms in each simulated hour, starting on Monday. */
  readonly hours: readonly number[];
  /** The indices in `hours` at which a real incident happened. */
  readonly incidents: readonly number[];
}

/** Simulates seven days of light packet loss, with two incidents of heavy loss from a broken switch. */
export async function simulateWeekOfAlarms(): Promise<WeekOfAlarms> {
  const hours: number[] = [];
  for (let day = 0; day < SIMULATED_DAY_COUNT; day++) {
    const incident = INCIDENTS.find((planned) => planned.day === day);
    const labTrial = await simulateLabTrial(
      planLabTrial(
        `day-${day}`,
        {
          topology: { shape: 'star', senders: 1 },
          heartbeat: { interval: '10s' },
          warmup: '1m',
          background: [...NETWORK, { fault: 'loss', rate: '4%' }],
          phases: [
            {
              name: 'day',
              for: `${HOURS_PER_TRIAL}h`,
              faults: incident ? [{ fault: 'loss', rate: '45%', at: `${incident.hour}h`, for: '50m' }] : [],
            },
          ],
        } as unknown as ScenarioInput,
        42 + day,
      ),
    );
    const { falsePositives } = scoreLabDetector(labTrial, 'fixed', { timeout: '25s' });
    const count = Array.from({ length: HOURS_PER_TRIAL }, () => 0);
    for (const { at } of falsePositives)
      count[Math.min(HOURS_PER_TRIAL - 1, Math.floor((at - 60_000) / 3_600_000))]!++;
    hours.push(...count);
  }
  return { hours, incidents: INCIDENTS.map(({ day, hour }) => day * HOURS_PER_TRIAL + hour) };
}

/**
 * Counts the hours in which the number of alarms reaches `threshold` and pages the on-call engineer
 * (`called`). Also counts how many of those hours had a real incident (`found`).
 */
export function countOnCallPages(
  { hours, incidents }: WeekOfAlarms,
  threshold: number,
): { readonly called: number; readonly found: number } {
  const called = hours.filter((count) => count >= threshold).length;
  return { called, found: incidents.filter((hour) => hours[hour]! >= threshold).length };
}

/** Finds the lowest paging threshold that causes no more pages than there are real incidents. */
export function findBestPagingThreshold(alarmWeek: WeekOfAlarms): number {
  for (let threshold = 1; ; threshold++)
    if (countOnCallPages(alarmWeek, threshold).called <= alarmWeek.incidents.length) return threshold;
}

const HEIGHT = 220;
const coord = (value: number): string => value.toFixed(1);

export function drawWeekOfAlarms(
  { hours, incidents }: WeekOfAlarms,
  threshold: number,
  width: number,
): string {
  const bottom = HEIGHT - 24;
  const maxCount = Math.max(...hours, 10);
  const barWidth = width / hours.length;
  const y = (count: number): number => bottom - (count / maxCount) * (bottom - 24);
  const parts = ['Mon', 'Tue', 'Wed', 'Thu', 'Fri', 'Sat', 'Sun'].map(
    (day, i) =>
      `<line class="grid" x1="${coord(i * HOURS_PER_TRIAL * barWidth)}" x2="${coord(i * HOURS_PER_TRIAL * barWidth)}" y1="20" y2="${bottom}"/><text class="tick" x="${coord(i * HOURS_PER_TRIAL * barWidth + 4)}" y="${bottom + 16}">${day}</text>`,
  );
  hours.forEach((count, i) => {
    if (count === 0) return;
    const kind = count < threshold ? 'state' : incidents.includes(i) ? 'right' : 'wrong';
    parts.push(
      `<rect class="${kind}" x="${coord(i * barWidth)}" y="${coord(y(count))}" width="${coord(Math.max(2, barWidth - 0.5))}" height="${coord(bottom - y(count))}"/>`,
    );
  });
  parts.push(
    `<line class="now" x1="0" x2="${width}" y1="${coord(y(threshold - 0.5))}" y2="${coord(y(threshold - 0.5))}"/>`,
    '<text class="tick" x="0" y="11">↑ alarms in an hour</text>',
  );
  return `<svg viewBox="0 0 ${width} ${HEIGHT}" width="${width}" height="${HEIGHT}" role="img" aria-label="Alarms in each hour of a week, and the threshold for paging someone">${parts.join('')}</svg>`;
}

// Static pictures and computed values that the site build inserts into the chapter's text.

export const stills: StaticPictureRenderers = {
  async alarm(width) {
    return drawAlarmQuizTimeline(
      buildObservedServerHistories(await simulateAlarmQuizCase(1)),
      ALARM_QUIZ_WINDOW.until,
      width,
    );
  },
  async week(width) {
    return drawWeekOfAlarms(await simulateWeekOfAlarms(), 4, width);
  },
};

export const values: TextPlaceholderValues = {
  total: async () => String(sum((await simulateWeekOfAlarms()).hours)),
  limit: async () => String(findBestPagingThreshold(await simulateWeekOfAlarms())),
  'called-1': async () => String(countOnCallPages(await simulateWeekOfAlarms(), 1).called),
};
