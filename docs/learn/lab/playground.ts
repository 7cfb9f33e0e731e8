/** The playground without its page: what the reader can set, the scenario that it means, and the command that repeats it. */

import { formatDurationExact } from '../../../harness/base/util/format-time.ts';
import { firstPhase, plan, type Recording, record, type ScenarioInput } from '../../../harness/run/lab.ts';
import { KINDS, pictureOf, type Setting } from './detectors.ts';
import { type Span, type Stills, timeline } from './draw.ts';

export interface Settings extends Setting {
  /** Heartbeats arrive up to this much earlier or later, ms. */
  readonly jitter: number;
  /** Share of lost heartbeats, per cent. */
  readonly loss: number;
  /** Length of pauses, ms. */
  readonly pause: number;
  /** Length of network outages, ms. */
  readonly cut: number;
  /** When the server crashes, ms after the start of the picture; NaN: never. */
  readonly crash: number;
}

export const INTERVAL = 1000;
export const WARMUP = 30_000;
export const LENGTH = 30_000;
export const WINDOW: Span = { from: WARMUP, until: WARMUP + LENGTH };

export const START: Settings = {
  detector: 'fixed',
  value: 2500,
  jitter: 200,
  loss: 5,
  pause: 2000,
  cut: 0,
  crash: 21_500,
};

const PAUSED = 5000;
const CUT = 12_000;

/** The scenario as `flatline run` takes it. */
export function scenarioOf({ jitter, loss, pause, cut, crash }: Settings): ScenarioInput {
  const node = 'n1';
  const alive = Number.isNaN(crash) ? Number.POSITIVE_INFINITY : crash;
  return {
    topology: { shape: 'star', senders: 1 },
    heartbeat: { interval: formatDurationExact(INTERVAL) },
    warmup: formatDurationExact(WARMUP),
    background: [
      {
        fault: 'latency',
        delay: formatDurationExact(100 + jitter),
        ...(jitter > 0 && { jitter: formatDurationExact(jitter) }),
      },
      ...(loss > 0 ? [{ fault: 'loss' as const, rate: `${loss}%` }] : []),
    ],
    phases: [
      {
        name: 'picture',
        for: formatDurationExact(LENGTH),
        faults: [
          ...(pause > 0 && PAUSED + pause < alive
            ? [
                {
                  fault: 'pause' as const,
                  node,
                  at: formatDurationExact(PAUSED),
                  for: formatDurationExact(pause),
                },
              ]
            : []),
          ...(cut > 0
            ? [
                {
                  fault: 'partition' as const,
                  from: node,
                  at: formatDurationExact(CUT),
                  for: formatDurationExact(cut),
                },
              ]
            : []),
          ...(alive < Number.POSITIVE_INFINITY
            ? [{ fault: 'crash' as const, node, at: formatDurationExact(crash), exact: true }]
            : []),
        ],
      },
      {
        name: 'crashes',
        for: '30m',
        faults: [{ fault: 'crash', node, at: '10s', every: '30s', for: '18s' }],
      },
      {
        name: 'hour',
        for: '1h',
        faults: [
          ...(pause > 0
            ? [{ fault: 'pause' as const, node, every: { mean: '30s' }, for: formatDurationExact(pause) }]
            : []),
          ...(cut > 0
            ? [
                {
                  fault: 'partition' as const,
                  from: node,
                  every: { mean: '2m' },
                  for: formatDurationExact(cut),
                },
              ]
            : []),
        ],
      },
    ],
  } as ScenarioInput;
}

/** The scenario as a file. */
export function yamlOf(value: ScenarioInput): string {
  const flow = (one: unknown): string => {
    if (Array.isArray(one)) return `[${one.map(flow).join(', ')}]`;
    if (typeof one === 'object' && one !== null)
      return `{ ${Object.entries(one)
        .map(([key, inner]) => `${key}: ${flow(inner)}`)
        .join(', ')} }`;
    return String(one);
  };
  const list = (items: readonly unknown[], indent: string): string =>
    items.map((one) => `\n${indent}- ${flow(one)}`).join('');
  return `${Object.entries(value)
    .map(([key, one]) => {
      if (key !== 'phases') return Array.isArray(one) ? `${key}:${list(one, '  ')}` : `${key}: ${flow(one)}`;
      const phases = one as readonly { name: string; for: string; faults: readonly unknown[] }[];
      return `phases:${phases
        .map(
          ({ name, for: length, faults }) =>
            `\n  - name: ${name}\n    for: ${length}${faults.length > 0 ? `\n    faults:${list(faults, '      ')}` : ''}`,
        )
        .join('')}`;
    })
    .join('\n')}\n`;
}

export const commandOf = ({ detector, value }: Settings): string =>
  `npx flatline run ./playground.yaml --simulate -d ${detector}:${KINDS[detector].param}=${KINDS[detector].written(value)}`;

export const NAME = 'playground';

/** The picture, which takes a millisecond. */
export const recordPicture = (settings: Settings): Promise<Recording> =>
  record(firstPhase(plan(NAME, scenarioOf(settings))));
/** Everything. */
export const recordAll = (settings: Settings): Promise<Recording> => record(plan(NAME, scenarioOf(settings)));

export const playgroundStills: Stills = {
  async playground(width) {
    const picture = pictureOf(await recordPicture(START), START, WINDOW);
    return timeline({
      ...picture,
      width,
      label: 'Heartbeats, a pause, a crash, and what the observer thinks',
    });
  },
};
