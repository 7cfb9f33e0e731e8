/**
 * Simulations and drawings for chapter 5 (heartbeat frequency). This file uses no DOM, so the site build runs
 * it too.
 */
import {
  type Ms,
  planLabTrial,
  Rng,
  type ScenarioInput,
  type SimulatedLabTrial,
  scoreLabDetector,
  simulateLabTrial,
} from '../../../harness/run/lab.ts';
import {
  classifySuspicionBlocks,
  drawTimelineRows,
  type LabelledTimelineRow,
  type PacketLossMode,
  type StaticPictureRenderers,
  type TextPlaceholderValues,
  type TimelineSpan,
} from './draw.ts';
import {
  formatSvgPoint,
  interpolatePoints,
  type SvgPoint,
  svgCircle,
  svgLine,
  svgPath,
  svgRect,
  svgRootElement,
  svgText,
  svgTranslatedGroup,
} from './svg.ts';

const coord = (value: number): string => value.toFixed(1);

// Experiment 1: vary the heartbeat interval while the timeout stays the same.

const VISIBLE_WINDOW: TimelineSpan = { from: 20_000, until: 50_000 };
/**
 * The fixed timeout of the experiment. The network adds at most 150 ms, so a crash is detected within 3 s at
 * any heartbeat interval.
 */
const TIMEOUT_MS = 2850;
const SIMULATED_HOURS = 10;

export function simulateLossyLinkAtInterval(
  interval: Ms,
  losses: PacketLossMode,
): Promise<SimulatedLabTrial> {
  return simulateLabTrial(
    planLabTrial('speed', {
      topology: { shape: 'star', senders: 1 },
      heartbeat: { interval: `${interval}ms` },
      warmup: '20s',
      background: [
        { fault: 'latency', delay: '100ms', jitter: '50ms' },
        losses === 'alone'
          ? { fault: 'loss', rate: '10%' }
          : { fault: 'burst-loss', good: '27s', bad: '3s', lossBad: '95%' },
      ],
      phases: [{ name: 'hours', for: `${SIMULATED_HOURS}h` }],
    } as ScenarioInput),
  );
}

/** Returns the false positives per hour of the experiment's fixed timeout. */
export const scoreHourlyFalsePositives = (labTrial: SimulatedLabTrial): number =>
  scoreLabDetector(labTrial, 'fixed', { timeout: `${TIMEOUT_MS}ms` }).falsePositives.length / SIMULATED_HOURS;

export function drawLostHeartbeatTimeline(labTrial: SimulatedLabTrial, width: number): string {
  const { fresh, observation } = labTrial.pairs[0]!;
  const { suspected } = scoreLabDetector(labTrial, 'fixed', { timeout: `${TIMEOUT_MS}ms` });
  const inPicture = (span: TimelineSpan): boolean =>
    span.until > VISIBLE_WINDOW.from && span.from < VISIBLE_WINDOW.until;
  const shown: LabelledTimelineRow[] = [
    { name: 'lost', dots: Array.from(observation.lost.sentAt) },
    { name: 'arrived', dots: Array.from(fresh.at) },
    {
      name: 'observer',
      strong: true,
      blocks: classifySuspicionBlocks(suspected.filter(inPicture), [], VISIBLE_WINDOW.until),
    },
  ];
  return drawTimelineRows(shown, {
    ...VISIBLE_WINDOW,
    width,
    label: 'Heartbeats that were lost and that arrived, and false positives',
  });
}

/**
 * The goal of the experiment: the reader must find a heartbeat interval with fewer false positives per hour
 * than this.
 */
export const FALSE_POSITIVES_PER_HOUR_GOAL = 3;
export const formatHourlyFalsePositives = (alarms: number): string =>
  alarms >= 9.5 ? String(Math.round(alarms)) : alarms.toFixed(1);

/** A heartbeat interval that the reader has tried with the slider, and its false-positive rate. */
export interface IntervalAttempt {
  readonly interval: Ms;
  readonly losses: PacketLossMode;
  /** False positives per hour. */
  readonly alarms: number;
}

/**
 * Plots false positives per hour against the heartbeat interval, with a dot for each interval that the reader
 * has tried. The acceptable rates are shaded, and the latest dot is highlighted.
 */
export function drawIntervalAttemptChart(attempts: readonly IntervalAttempt[], width: number): string {
  const floor = 150;
  const x = (interval: Ms): number => 44 + ((width - 56) * (interval - 300)) / 2200;
  const y = (alarms: number): number => floor - 6 - 20 * Math.log1p(alarms);
  const drawCurve = (losses: PacketLossMode): string[] => {
    const matching = attempts
      .filter((attempt) => attempt.losses === losses)
      .sort((a, b) => a.interval - b.interval);
    const places = matching.map(({ interval, alarms }): SvgPoint => [x(interval), y(alarms)]);
    return [
      svgPath('curve', places.map((place, i) => `${i ? 'L' : 'M'}${formatSvgPoint(place)}`).join('')),
      ...places.map((place) => svgCircle(losses === 'alone' ? 'dot' : 'server', place, 3.5)),
    ];
  };
  const { interval, alarms } = attempts.at(-1)!;
  const isMet = alarms < FALSE_POSITIVES_PER_HOUR_GOAL;
  return svgRootElement(
    width,
    floor + 22,
    `${formatHourlyFalsePositives(alarms)} false positives an hour: the goal is ${isMet ? 'met' : 'missed'}`,
    [
      svgText('tick', [0, 12], '↑ false positives an hour: ● one at a time, ○ in bursts'),
      svgRect(
        'goal',
        [32, y(FALSE_POSITIVES_PER_HOUR_GOAL)],
        width - 32,
        floor - y(FALSE_POSITIVES_PER_HOUR_GOAL),
        0,
      ),
      svgText(
        'mine',
        [width - 8, floor - 12],
        `the goal: fewer than ${FALSE_POSITIVES_PER_HOUR_GOAL}`,
        'end',
      ),
      ...[0, FALSE_POSITIVES_PER_HOUR_GOAL, 30, 300].map((count) =>
        svgText('tick', [26, y(count) + 4], String(count), 'end'),
      ),
      ...[500, 1000, 1500, 2000].map((ms) =>
        svgText('tick', [x(ms), floor + 16], `${ms / 1000} s`, 'middle'),
      ),
      ...drawCurve('alone'),
      ...drawCurve('groups'),
      svgCircle(`server side-${isMet ? 0 : 1}`, [x(interval), y(alarms)], 6),
      svgText('halo', [x(interval), y(alarms) - 11], formatHourlyFalsePositives(alarms), 'middle'),
    ],
  );
}

// Experiment 2: the topology determines the number of heartbeats.

export const HEARTBEAT_TOPOLOGIES = {
  all: { title: 'all-to-all', links: (nodes: number) => nodes * (nodes - 1) },
  star: { title: 'in a star', links: (nodes: number) => nodes - 1 },
  ring: { title: 'in a ring', links: (nodes: number) => nodes },
} as const;
export type HeartbeatTopologyName = keyof typeof HEARTBEAT_TOPOLOGIES;

/** Draws the nodes in a circle, with a line between each pair that exchanges heartbeats. */
export function drawHeartbeatTopology(shape: HeartbeatTopologyName, nodes: number, width: number): string {
  const height = 300;
  const cx = width / 2;
  const cy = height / 2;
  const radius = height / 2 - 14;
  const place = (i: number): [number, number] => {
    const angle = (2 * Math.PI * i) / nodes - Math.PI / 2;
    return [cx + radius * Math.cos(angle), cy + radius * Math.sin(angle)];
  };
  const isLinked = (i: number, k: number): boolean =>
    shape === 'all' || (shape === 'star' ? i === 0 : k === i + 1 || (i === 0 && k === nodes - 1));
  const lines: string[] = [];
  for (let i = 0; i < nodes; i++)
    for (let k = i + 1; k < nodes; k++) {
      if (!isLinked(i, k)) continue;
      const [x1, y1] = place(i);
      const [x2, y2] = place(k);
      lines.push(`M${coord(x1)} ${coord(y1)}L${coord(x2)} ${coord(y2)}`);
    }
  const dots = Array.from({ length: nodes }, (_, i) => {
    const [x, y] = place(i);
    return `<circle class="dot" cx="${coord(x)}" cy="${coord(y)}" r="${nodes > 40 ? 3 : 5}"/>`;
  });
  return `<svg viewBox="0 0 ${width} ${height}" width="${width}" height="${height}" role="img" aria-label="${nodes} servers, ${HEARTBEAT_TOPOLOGIES[shape].title}: ${HEARTBEAT_TOPOLOGIES[shape].links(nodes)} heartbeats in each interval"><path class="beat" style="fill:none;stroke-opacity:${nodes > 20 ? 0.35 : 0.7}" d="${lines.join('')}"/>${dots.join('')}</svg>`;
}

// Experiment 3: a hundred servers that start together overflow the observer's queue.

const SERVERS = 100;
const HISTOGRAM_BINS = 50;

/** The number of heartbeats that fit into the observer's receive queue. Further heartbeats are dropped. */
const QUEUE_CAPACITY = 20;
const READ_TIME_MS = 4;
/** How long the animation shows a heartbeat in flight. */
const FLIGHT_MS = 60;

export interface QueuedHeartbeat {
  readonly server: number;
  /** The arrival time, in ms from the start of the simulated second. */
  readonly at: Ms;
  /** When the observer finished reading the heartbeat, or undefined if the full queue dropped it. */
  readonly read: Ms | undefined;
}

/**
 * Simulates one second of the observer's queue, and returns the heartbeats in order of arrival.
 * @param jitter the fraction of the interval over which the send times are spread at random
 */
export function simulateObserverQueue(jitter: number): QueuedHeartbeat[] {
  const random = new Rng(42, 'together');
  const readTimes: Ms[] = [];
  // The servers started together, so all heartbeats are due at once. The network adds a few milliseconds.
  const sampleArrivalTime = (): Ms =>
    1000 * ((0.04 + random.exponential(0.004) + jitter * random.float()) % 1);
  return Array.from({ length: SERVERS }, (_, server) => ({ server, at: sampleArrivalTime() }))
    .sort((a, b) => a.at - b.at)
    .map((arrival) => {
      if (readTimes.filter((read) => read > arrival.at).length >= QUEUE_CAPACITY)
        return { ...arrival, read: undefined };
      readTimes.push(Math.max(arrival.at, readTimes.at(-1) ?? 0) + READ_TIME_MS);
      return { ...arrival, read: readTimes.at(-1) };
    });
}

/** Divides the simulated second into bins of 20 ms, and counts the heartbeats that arrive in each bin. */
const countPerBin = (heartbeats: readonly QueuedHeartbeat[]): number[] =>
  Array.from(
    { length: HISTOGRAM_BINS },
    (_, slot) => heartbeats.filter(({ at }) => Math.floor((at * HISTOGRAM_BINS) / 1000) === slot).length,
  );

export const peakArrivalsPerBin = (jitter: number): number =>
  Math.max(...countPerBin(simulateObserverQueue(jitter)));
export const countQueueDrops = (jitter: number): number =>
  simulateObserverQueue(jitter).filter(({ read }) => read === undefined).length;

/**
 * Returns the time span of the queue animation, from the sending of the first heartbeat until the last
 * heartbeat has been read or dropped.
 */
export const queueAnimationSpan = (heartbeats: readonly QueuedHeartbeat[]): TimelineSpan => ({
  from: -FLIGHT_MS,
  until: Math.max(...heartbeats.map(({ at, read }) => read ?? at)) + FLIGHT_MS,
});

/** Draws one frame of heartbeats flowing through the observer's queue, with a histogram of arrivals below. */
export function drawObserverQueue(heartbeats: readonly QueuedHeartbeat[], now: Ms, width: number): string {
  const gap = width > 500 ? 13 : 8;
  const top = 24;
  const side = 10 * gap;
  const left = width / 2 - (QUEUE_CAPACITY * gap) / 2;
  const inGrid = (i: number, x: number): SvgPoint => [
    x + gap * ((i % 10) + 0.5),
    top + gap * (Math.floor(i / 10) + 0.5),
  ];
  const inQueue = (ahead: number): SvgPoint => [left + gap * (QUEUE_CAPACITY - ahead - 0.5), top + gap];
  const onFloor = (i: number): SvgPoint => [
    left + gap * ((i % QUEUE_CAPACITY) + 0.5),
    top + side - gap * (Math.floor(i / QUEUE_CAPACITY) + 0.5),
  ];
  const kept = heartbeats.filter(({ read }) => read !== undefined);
  const dropped = heartbeats.filter(({ read }) => read === undefined);
  const progressSince = (moment: Ms): number => Math.max(0, Math.min(1, (now - moment) / FLIGHT_MS));
  const dots = heartbeats.map((arrival) => {
    const { server, at, read } = arrival;
    const dot = (kind: string, place: SvgPoint): string => svgCircle(kind, place, 0.36 * gap);
    const door = inQueue(QUEUE_CAPACITY);
    if (now < at)
      return dot('dot', interpolatePoints(inGrid(server, 0), door, progressSince(at - FLIGHT_MS)));
    if (read === undefined)
      return dot('wrong', interpolatePoints(door, onFloor(dropped.indexOf(arrival)), progressSince(at)));
    if (now < read) return dot('dot', inQueue(Math.min(QUEUE_CAPACITY - 1, (read - now) / READ_TIME_MS)));
    return dot(
      'kept',
      interpolatePoints(inQueue(0), inGrid(kept.indexOf(arrival), width - side), progressSince(read)),
    );
  });
  const arrived = heartbeats.filter(({ at }) => at <= now);
  const droppedCount = arrived.filter(({ read }) => read === undefined).length;
  const counts = countPerBin(arrived);
  const floor = top + side + 112;
  const bars = counts.map((count, slot) =>
    count === 0
      ? ''
      : svgRect(
          'right',
          [(slot * width) / HISTOGRAM_BINS, -0.7 * count],
          width / HISTOGRAM_BINS - 1,
          0.7 * count,
          0,
        ),
  );
  const clock = (width * Math.max(0, Math.min(now, 1000))) / 1000;
  return svgRootElement(
    width,
    floor + 20,
    `Of a hundred heartbeats, ${Math.max(...counts)} arrive at once, and ${droppedCount} get lost`,
    [
      svgText('strong', [0, 14], '100 servers'),
      svgText('strong', [width / 2, 14], `a queue for ${QUEUE_CAPACITY}`, 'middle'),
      svgText('strong mine', [width, 14], `${kept.filter(({ read }) => read! <= now).length} read`, 'end'),
      svgRect('state', [left, top + 0.2 * gap], QUEUE_CAPACITY * gap, 1.6 * gap, 4),
      svgText(
        droppedCount > 0 ? 'strong bad' : 'soft',
        [width / 2, top + side + 16],
        `${droppedCount} lost`,
        'middle',
      ),
      ...dots,
      svgTranslatedGroup(
        [0, floor],
        [
          svgText('tick', [width, -66], `heartbeats per 20 ms: up to ${Math.max(...counts)}`, 'end'),
          ...bars,
          svgLine('thin', [0, 0], [width, 0]),
          svgLine('now', [clock, -56], [clock, 0]),
          svgText('tick', [0, 16], '0 s'),
          svgText('tick', [width / 2, 16], '0.5', 'middle'),
          svgText('tick', [width, 16], '1 s', 'end'),
        ],
      ),
    ],
  );
}

// Static pictures and computed values that the site build inserts into the chapter's text.

const attemptCache = new Map<string, Promise<IntervalAttempt>>();
/**
 * Simulates and scores an interval. Results are cached, because each takes ten simulated hours and both the
 * text and the picture need it.
 */
function attemptInterval(interval: Ms, losses: PacketLossMode): Promise<IntervalAttempt> {
  const key = `${losses}-${interval}`;
  if (!attemptCache.has(key))
    attemptCache.set(
      key,
      simulateLossyLinkAtInterval(interval, losses).then((labTrial) => ({
        interval,
        losses,
        alarms: scoreHourlyFalsePositives(labTrial),
      })),
    );
  return attemptCache.get(key)!;
}

/** Finds the longest interval that meets `FALSE_POSITIVES_PER_HOUR_GOAL` when losses are independent. */
export async function findLongestIntervalMeetingGoal(): Promise<IntervalAttempt> {
  for (let interval = 900; ; interval -= 100) {
    const attempt = await attemptInterval(interval, 'alone');
    if (attempt.alarms < FALSE_POSITIVES_PER_HOUR_GOAL) return attempt;
  }
}

export const stills: StaticPictureRenderers = {
  async speed(width) {
    const table = [1400, 900, 500].flatMap((interval) => [
      attemptInterval(interval, 'alone'),
      attemptInterval(interval, 'groups'),
    ]);
    return drawIntervalAttemptChart(
      [...(await Promise.all(table)), await findLongestIntervalMeetingGoal()],
      width,
    );
  },
  async shape(width) {
    return drawHeartbeatTopology('all', 12, width);
  },
  async together(width) {
    return drawObserverQueue(
      simulateObserverQueue(0),
      queueAnimationSpan(simulateObserverQueue(0)).until,
      width,
    );
  },
};

const formatAttemptResult = async (interval: Ms, losses: PacketLossMode): Promise<string> =>
  formatHourlyFalsePositives((await attemptInterval(interval, losses)).alarms);

const formatLinkCount = (nodes: number): string => HEARTBEAT_TOPOLOGIES.all.links(nodes).toLocaleString('en');

export const values: TextPlaceholderValues = {
  'links-8': async () => formatLinkCount(8),
  'links-50': async () => formatLinkCount(50),
  'links-100': async () => formatLinkCount(100),
  'alone-1400': () => formatAttemptResult(1400, 'alone'),
  'alone-900': () => formatAttemptResult(900, 'alone'),
  'alone-500': () => formatAttemptResult(500, 'alone'),
  'groups-1400': () => formatAttemptResult(1400, 'groups'),
  'groups-900': () => formatAttemptResult(900, 'groups'),
  'groups-500': () => formatAttemptResult(500, 'groups'),
  enough: async () => `${(await findLongestIntervalMeetingGoal()).interval / 1000}\u00a0s`,
  lost: async () => String(countQueueDrops(0)),
  'lost-half': async () => String(countQueueDrops(0.5) || 'none'),
  peak: async () => String(peakArrivalsPerBin(0)),
  'peak-half': async () => String(peakArrivalsPerBin(0.5)),
};
