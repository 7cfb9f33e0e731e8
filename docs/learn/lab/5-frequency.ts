/** The experiments of chapter 5 without their page. */
import {
  judge,
  type Ms,
  plan,
  type Recording,
  Rng,
  record,
  type ScenarioInput,
} from '../../../harness/run/lab.ts';
import { type Losses, opinionBlocks, type Row, rows, type Span, type Stills, type Values } from './draw.ts';
import { between, box, circle, line, moved, type Place, path, picture, point, text } from './svg.ts';

const n = (value: number): string => value.toFixed(1);

// 1. The interval, at equal speed

const PICTURE: Span = { from: 20_000, until: 50_000 };
/** A crash is noticed within 3 s, whatever the interval: the network needs up to 150 ms. */
const TIMEOUT = 2850;
const HOURS = 10;

export function recordSpeed(interval: Ms, losses: Losses): Promise<Recording> {
  return record(
    plan('speed', {
      topology: { shape: 'star', senders: 1 },
      heartbeat: { interval: `${interval}ms` },
      warmup: '20s',
      background: [
        { fault: 'latency', delay: '100ms', jitter: '50ms' },
        losses === 'alone'
          ? { fault: 'loss', rate: '10%' }
          : { fault: 'burst-loss', good: '27s', bad: '3s', lossBad: '95%' },
      ],
      phases: [{ name: 'hours', for: `${HOURS}h` }],
    } as ScenarioInput),
  );
}

/** False alarms in an hour. */
export const alarmsAnHour = (recording: Recording): number =>
  judge(recording, 'fixed', { timeout: `${TIMEOUT}ms` }).falsePositives.length / HOURS;

export function drawSpeed(recording: Recording, width: number): string {
  const { fresh, observation } = recording.pairs[0]!;
  const { suspected } = judge(recording, 'fixed', { timeout: `${TIMEOUT}ms` });
  const inPicture = (span: Span): boolean => span.until > PICTURE.from && span.from < PICTURE.until;
  const shown: Row[] = [
    { name: 'lost', dots: Array.from(observation.lost.sentAt) },
    { name: 'arrived', dots: Array.from(fresh.at) },
    { name: 'observer', strong: true, blocks: opinionBlocks(suspected.filter(inPicture), [], PICTURE.until) },
  ];
  return rows(shown, {
    ...PICTURE,
    width,
    label: 'Heartbeats that were lost and that arrived, and false positives',
  });
}

/** The reader looks for an interval with fewer false alarms an hour than this. */
export const GOAL = 3;
export const few = (alarms: number): string =>
  alarms >= 9.5 ? String(Math.round(alarms)) : alarms.toFixed(1);

export interface Try {
  readonly interval: Ms;
  readonly losses: Losses;
  readonly alarms: number;
}

/** False alarms against the interval: a dot for each try, and the goal. The last try is the current one. */
export function drawTries(tries: readonly Try[], width: number): string {
  const floor = 150;
  const x = (interval: Ms): number => 44 + ((width - 56) * (interval - 300)) / 2200;
  const y = (alarms: number): number => floor - 6 - 20 * Math.log1p(alarms);
  const curveOf = (losses: Losses): string[] => {
    const own = tries.filter((one) => one.losses === losses).sort((a, b) => a.interval - b.interval);
    const places = own.map(({ interval, alarms }): Place => [x(interval), y(alarms)]);
    return [
      path('curve', places.map((place, i) => `${i ? 'L' : 'M'}${point(place)}`).join('')),
      ...places.map((place) => circle(losses === 'alone' ? 'dot' : 'server', place, 3.5)),
    ];
  };
  const { interval, alarms } = tries.at(-1)!;
  const isMet = alarms < GOAL;
  return picture(
    width,
    floor + 22,
    `${few(alarms)} false positives an hour: the goal is ${isMet ? 'met' : 'missed'}`,
    [
      text('tick', [0, 12], '↑ false positives an hour: ● one at a time, ○ in bursts'),
      box('goal', [32, y(GOAL)], width - 32, floor - y(GOAL), 0),
      text('mine', [width - 8, floor - 12], `the goal: fewer than ${GOAL}`, 'end'),
      ...[0, GOAL, 30, 300].map((count) => text('tick', [26, y(count) + 4], String(count), 'end')),
      ...[500, 1000, 1500, 2000].map((ms) => text('tick', [x(ms), floor + 16], `${ms / 1000} s`, 'middle')),
      ...curveOf('alone'),
      ...curveOf('groups'),
      circle(`server side-${isMet ? 0 : 1}`, [x(interval), y(alarms)], 6),
      text('halo', [x(interval), y(alarms) - 11], few(alarms), 'middle'),
    ],
  );
}

// 2. Who sends to whom

export const SHAPES = {
  all: { title: 'all-to-all', links: (nodes: number) => nodes * (nodes - 1) },
  star: { title: 'in a star', links: (nodes: number) => nodes - 1 },
  ring: { title: 'in a ring', links: (nodes: number) => nodes },
} as const;
export type Shape = keyof typeof SHAPES;

/** Nodes in a circle, with a line for each pair in which one sends to the other. */
export function drawShape(shape: Shape, nodes: number, width: number): string {
  const height = 300;
  const cx = width / 2;
  const cy = height / 2;
  const radius = height / 2 - 14;
  const place = (i: number): [number, number] => {
    const angle = (2 * Math.PI * i) / nodes - Math.PI / 2;
    return [cx + radius * Math.cos(angle), cy + radius * Math.sin(angle)];
  };
  const joined = (i: number, k: number): boolean =>
    shape === 'all' || (shape === 'star' ? i === 0 : k === i + 1 || (i === 0 && k === nodes - 1));
  const lines: string[] = [];
  for (let i = 0; i < nodes; i++)
    for (let k = i + 1; k < nodes; k++) {
      if (!joined(i, k)) continue;
      const [x1, y1] = place(i);
      const [x2, y2] = place(k);
      lines.push(`M${n(x1)} ${n(y1)}L${n(x2)} ${n(y2)}`);
    }
  const dots = Array.from({ length: nodes }, (_, i) => {
    const [x, y] = place(i);
    return `<circle class="dot" cx="${n(x)}" cy="${n(y)}" r="${nodes > 40 ? 3 : 5}"/>`;
  });
  return `<svg viewBox="0 0 ${width} ${height}" width="${width}" height="${height}" role="img" aria-label="${nodes} servers, ${SHAPES[shape].title}: ${SHAPES[shape].links(nodes)} heartbeats in each interval"><path class="beat" style="fill:none;stroke-opacity:${nodes > 20 ? 0.35 : 0.7}" d="${lines.join('')}"/>${dots.join('')}</svg>`;
}

// 3. A hundred servers that start together

const SERVERS = 100;
const SLOTS = 50;

/** So many heartbeats can wait for the observer, which needs so long to read one. */
const QUEUE = 20;
const READING = 4;
/** A heartbeat is drawn on its way for so long. */
const FLIGHT = 60;

export interface Arrival {
  readonly server: number;
  /** Within the second. */
  readonly at: Ms;
  /** When the observer has read it; undefined if the queue was full. */
  readonly read: Ms | undefined;
}

/** One second at the observer, in the order of arrival. @param jitter share of the interval that is random */
export function arrivals(jitter: number): Arrival[] {
  const random = new Rng(42, 'together');
  const taken: Ms[] = [];
  // after a common start, all are due at the same moment; the network adds a few milliseconds
  const moment = (): Ms => 1000 * ((0.04 + random.exponential(0.004) + jitter * random.float()) % 1);
  return Array.from({ length: SERVERS }, (_, server) => ({ server, at: moment() }))
    .sort((a, b) => a.at - b.at)
    .map((one) => {
      if (taken.filter((read) => read > one.at).length >= QUEUE) return { ...one, read: undefined };
      taken.push(Math.max(one.at, taken.at(-1) ?? 0) + READING);
      return { ...one, read: taken.at(-1) };
    });
}

/** How many arrive in each fiftieth of a second. */
const countsOf = (all: readonly Arrival[]): number[] =>
  Array.from(
    { length: SLOTS },
    (_, slot) => all.filter(({ at }) => Math.floor((at * SLOTS) / 1000) === slot).length,
  );

export const peak = (jitter: number): number => Math.max(...countsOf(arrivals(jitter)));
export const lost = (jitter: number): number =>
  arrivals(jitter).filter(({ read }) => read === undefined).length;

/** From before the first heartbeat leaves until the last one has come to rest. */
export const rushOf = (all: readonly Arrival[]): Span => ({
  from: -FLIGHT,
  until: Math.max(...all.map(({ at, read }) => read ?? at)) + FLIGHT,
});

/** A hundred dots run into a queue. Below it, how many came when. */
export function drawQueue(all: readonly Arrival[], now: Ms, width: number): string {
  const gap = width > 500 ? 13 : 8;
  const top = 24;
  const side = 10 * gap;
  const left = width / 2 - (QUEUE * gap) / 2;
  const inGrid = (i: number, x: number): Place => [
    x + gap * ((i % 10) + 0.5),
    top + gap * (Math.floor(i / 10) + 0.5),
  ];
  const inQueue = (ahead: number): Place => [left + gap * (QUEUE - ahead - 0.5), top + gap];
  const onFloor = (i: number): Place => [
    left + gap * ((i % QUEUE) + 0.5),
    top + side - gap * (Math.floor(i / QUEUE) + 0.5),
  ];
  const kept = all.filter(({ read }) => read !== undefined);
  const dropped = all.filter(({ read }) => read === undefined);
  const since = (moment: Ms): number => Math.max(0, Math.min(1, (now - moment) / FLIGHT));
  const dots = all.map((one) => {
    const { server, at, read } = one;
    const dot = (kind: string, place: Place): string => circle(kind, place, 0.36 * gap);
    const door = inQueue(QUEUE);
    if (now < at) return dot('dot', between(inGrid(server, 0), door, since(at - FLIGHT)));
    if (read === undefined) return dot('wrong', between(door, onFloor(dropped.indexOf(one)), since(at)));
    if (now < read) return dot('dot', inQueue(Math.min(QUEUE - 1, (read - now) / READING)));
    return dot('kept', between(inQueue(0), inGrid(kept.indexOf(one), width - side), since(read)));
  });
  const come = all.filter(({ at }) => at <= now);
  const gone = come.filter(({ read }) => read === undefined).length;
  const counts = countsOf(come);
  const floor = top + side + 112;
  const bars = counts.map((count, slot) =>
    count === 0
      ? ''
      : box('right', [(slot * width) / SLOTS, -0.7 * count], width / SLOTS - 1, 0.7 * count, 0),
  );
  const clock = (width * Math.max(0, Math.min(now, 1000))) / 1000;
  return picture(
    width,
    floor + 20,
    `Of a hundred heartbeats, ${Math.max(...counts)} arrive at once, and ${gone} get lost`,
    [
      text('strong', [0, 14], '100 servers'),
      text('strong', [width / 2, 14], `a queue for ${QUEUE}`, 'middle'),
      text('strong mine', [width, 14], `${kept.filter(({ read }) => read! <= now).length} read`, 'end'),
      box('state', [left, top + 0.2 * gap], QUEUE * gap, 1.6 * gap, 4),
      text(gone > 0 ? 'strong bad' : 'soft', [width / 2, top + side + 16], `${gone} lost`, 'middle'),
      ...dots,
      moved(
        [0, floor],
        [
          text('tick', [width, -66], `heartbeats per 20 ms: up to ${Math.max(...counts)}`, 'end'),
          ...bars,
          line('thin', [0, 0], [width, 0]),
          line('now', [clock, -56], [clock, 0]),
          text('tick', [0, 16], '0 s'),
          text('tick', [width / 2, 16], '0.5', 'middle'),
          text('tick', [width, 16], '1 s', 'end'),
        ],
      ),
    ],
  );
}

// Pictures and numbers of the text

const tried = new Map<string, Promise<Try>>();
/** Each takes ten simulated hours, and both text and picture need it. */
function tryOf(interval: Ms, losses: Losses): Promise<Try> {
  const key = `${losses}-${interval}`;
  if (!tried.has(key))
    tried.set(
      key,
      recordSpeed(interval, losses).then((recording) => ({
        interval,
        losses,
        alarms: alarmsAnHour(recording),
      })),
    );
  return tried.get(key)!;
}

/** The longest interval that meets the goal, if losses come one at a time. */
export async function enough(): Promise<Try> {
  for (let interval = 900; ; interval -= 100) {
    const one = await tryOf(interval, 'alone');
    if (one.alarms < GOAL) return one;
  }
}

export const stills: Stills = {
  async speed(width) {
    const table = [1400, 900, 500].flatMap((interval) => [
      tryOf(interval, 'alone'),
      tryOf(interval, 'groups'),
    ]);
    return drawTries([...(await Promise.all(table)), await enough()], width);
  },
  async shape(width) {
    return drawShape('all', 12, width);
  },
  async together(width) {
    return drawQueue(arrivals(0), rushOf(arrivals(0)).until, width);
  },
};

const alarms = async (interval: Ms, losses: Losses): Promise<string> =>
  few((await tryOf(interval, losses)).alarms);

const links = (nodes: number): string => SHAPES.all.links(nodes).toLocaleString('en');

export const values: Values = {
  'links-8': async () => links(8),
  'links-50': async () => links(50),
  'links-100': async () => links(100),
  'alone-1400': () => alarms(1400, 'alone'),
  'alone-900': () => alarms(900, 'alone'),
  'alone-500': () => alarms(500, 'alone'),
  'groups-1400': () => alarms(1400, 'groups'),
  'groups-900': () => alarms(900, 'groups'),
  'groups-500': () => alarms(500, 'groups'),
  enough: async () => `${(await enough()).interval / 1000}\u00a0s`,
  lost: async () => String(lost(0)),
  'lost-half': async () => String(lost(0.5) || 'none'),
  peak: async () => String(peak(0)),
  'peak-half': async () => String(peak(0.5)),
};
