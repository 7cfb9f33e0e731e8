/** The commands that the benchmark of built packages measures, by the name of their group. */
import { join } from 'node:path';
import { EXIT_CODES } from '../../../base/util/errors.ts';
import type { Goal, Workload } from './comparison.ts';

const RELEASE_0_7 = { kind: 'package', label: '0.7.0', commit: '486e189d' } as const;
const RELEASE_0_9 = { kind: 'package', label: '0.9.0', commit: '4cc48fe4' } as const;
const RELEASE_0_11 = { kind: 'package', label: '0.11.0', commit: 'f57973e0c' } as const;
const RELEASE_0_12 = { kind: 'package', label: '0.12.0', commit: 'c612ffbe' } as const;
const BARE_LOOP = {
  kind: 'script',
  label: 'a bare loop',
  file: join(import.meta.dirname, '../peers/bare-loop.ts'),
} as const;

/**
 * The first commit whose fit solves the same problem as the current one. It replays every setting in full.
 */
const UNSCREENED = { kind: 'package', label: 'the unscreened fit', commit: 'feffeb56' } as const;

const ONE_LINE_RUN =
  'run --interval 1s --nodes 5 --fault loss:2% latency:40ms -d fixed:5s phi:8 akka --budget 1/day --simulate';
const RANKING = 'run --interval 1s --nodes 5 --fault loss:2% latency:40ms --budget 1/day --simulate';
const TWENTY_TIMEOUTS = Array.from({ length: 20 }, (_, i) => `${2000 + 250 * i}ms`).join('|');
const SUITE = 'run --suite connection --simulate';
const PROGRAM_WARM_UP: Workload = { command: 'run idle --simulate --system ./readme/heartbeat.mjs' };
const DETECTOR_WARM_UP: Workload = { command: 'run crash --simulate 1m' };

/** The commands that write the traces on which `tune` is measured. */
export const TRACE_COMMANDS: readonly string[] = [
  'trace generate --model wifi --for 24h -o day.fltrace',
  'trace generate --interval 1s --count 40000 --loss 2% --delay lognormal:median=20ms,sigma=0.5 -o short.fltrace',
];

const AKKA = 'akka:pause=2s,minStd=100ms,window=200';
/** Each style of a user's class, and the same rule built in: as it is, and with one parameter left to tune. */
const CLASSES = {
  polled: { own: './polled.js', same: AKKA, tunable: AKKA },
  timer: { own: './timer.js', same: 'fixed:2500ms', tunable: 'fixed' },
  sweeping: {
    own: './sweep.js:period=700ms',
    same: 'fixed:2500ms,check=700ms',
    tunable: 'fixed:check=700ms',
  },
};
const CLASS_FIT = 'run --interval 1s --fault loss:2% --budget 10/h --simulate --fit';
const CLASS_TUNE = 'tune short.fltrace --no-cache --target false_positive_rate<10/h';

function compareClass(command: string, own: string, label: string, cpuSeconds: number): Goal {
  const workload = { command: `${command} -d ${label}` };
  return {
    command: `${command} -d ${own}`,
    warmUp: { command: `run crash --simulate 1m -d ${own} ${label}` },
    peers: [{ kind: 'workload', label, workload, maxRatios: { cpuSeconds } }],
  };
}

const CLASS_GOALS = Object.entries(CLASSES).flatMap(([style, { own, same, tunable }]): [string, Goal][] => [
  [`${style}-run`, compareClass(RANKING, own, same, 2)],
  [`${style}-fit`, compareClass(CLASS_FIT, own, tunable, 4)],
  [`${style}-tune`, compareClass(CLASS_TUNE, own, tunable, 4)],
]);

export const GOALS: Readonly<Record<string, Goal>> = {
  ...Object.fromEntries(CLASS_GOALS),
  'tune-day': {
    command: 'tune day.fltrace --no-cache',
    warmUp: { command: 'tune short.fltrace --no-cache -d fixed' },
    peers: [{ ...RELEASE_0_12, maxRatios: { cpuSeconds: 0.75 } }],
  },
  'one-line': {
    command: ONE_LINE_RUN,
    warmUp: { command: `${ONE_LINE_RUN} 1h` },
    peers: [
      { ...RELEASE_0_9, maxRatios: { cpuSeconds: 1.1 } },
      { ...BARE_LOOP, maxRatios: { cpuSeconds: 18 } },
    ],
  },
  'curve-memory': {
    command: `${ONE_LINE_RUN} 2380h`,
    warmUp: DETECTOR_WARM_UP,
    peers: [
      {
        kind: 'workload',
        label: '238h',
        workload: { command: `${ONE_LINE_RUN} 238h` },
        maxRatios: { peakMegabytes: 1.5 },
      },
    ],
  },
  ranking: {
    command: `${RANKING} -d fixed:3.25s phi:8 akka`,
    warmUp: { command: `${RANKING} 1h -d fixed:3.25s phi:8 akka` },
    peers: [{ ...RELEASE_0_12, maxRatios: { cpuSeconds: 1, peakMegabytes: 1.2 } }],
  },
  fit: {
    command: `${RANKING} -d fixed phi akka --fit`,
    warmUp: DETECTOR_WARM_UP,
    peers: [{ ...RELEASE_0_12, maxRatios: { cpuSeconds: 0.8, peakMegabytes: 1.2 } }],
  },
  sweep: {
    command: `${RANKING} -d fixed:timeout=${TWENTY_TIMEOUTS}`,
    warmUp: { command: `${RANKING} 1h -d fixed:timeout=${TWENTY_TIMEOUTS}` },
    peers: [{ ...RELEASE_0_11, maxRatios: { cpuSeconds: 0.4, peakMegabytes: 1.2 } }],
  },
  demo: {
    command: 'run --suite production --simulate',
    warmUp: DETECTOR_WARM_UP,
    peers: [{ ...RELEASE_0_11, maxRatios: { cpuSeconds: 0.7, peakMegabytes: 1.2 } }],
  },
  'fit-day': {
    command: 'run ./two-regions.yaml --fit --budget 1/d --simulate 90h',
    warmUp: DETECTOR_WARM_UP,
    peers: [
      { ...UNSCREENED, maxRatios: { cpuSeconds: 0.5 } },
      { ...RELEASE_0_7, maxRatios: { elapsedSeconds: 1 } },
    ],
  },
  'fit-month': {
    command: 'run ./loss.yaml --fit --budget 1/30d --simulate 800h',
    warmUp: DETECTOR_WARM_UP,
    maxValues: { peakMegabytes: 1500 },
    peers: [
      { ...UNSCREENED, maxRatios: { cpuSeconds: 0.4 } },
      { ...RELEASE_0_7, maxRatios: { elapsedSeconds: 1 } },
    ],
  },
  'two-regions': {
    command: 'run ./two-regions.yaml -d fixed:timeout=4100ms --simulate 800h',
    warmUp: DETECTOR_WARM_UP,
    peers: [{ ...RELEASE_0_9, maxRatios: { cpuSeconds: 1.05 } }],
  },
  loss: {
    command: 'run ./loss.yaml -d fixed:timeout=4100ms --simulate 800h',
    warmUp: DETECTOR_WARM_UP,
    peers: [{ ...RELEASE_0_9, maxRatios: { cpuSeconds: 1.05 } }],
  },
  'stream-loss': {
    command: 'run ./stream-loss.yaml -d fixed:timeout=4100ms --simulate 800h',
    warmUp: DETECTOR_WARM_UP,
    peers: [
      {
        kind: 'workload',
        label: 'oneshot',
        workload: { command: 'run ./loss.yaml -d fixed:timeout=4100ms --simulate 800h' },
        maxRatios: { cpuSeconds: 1.5 },
      },
    ],
  },
  suite: {
    command: `${SUITE} --system ./readme/heartbeat.mjs`,
    exitCode: EXIT_CODES.failed,
    warmUp: PROGRAM_WARM_UP,
    peers: [{ ...RELEASE_0_9, maxRatios: { cpuSeconds: 1.05 } }],
  },
  // Both pages fail `hidden`.
  chatty: {
    command: `${SUITE} --system ./chatty.js`,
    exitCode: EXIT_CODES.failed,
    warmUp: PROGRAM_WARM_UP,
    peers: [
      {
        kind: 'workload',
        label: 'quiet.js',
        workload: { command: `${SUITE} --system ./quiet.js`, exitCode: EXIT_CODES.failed },
        maxRatios: { cpuSeconds: 3 },
      },
    ],
  },
  flood: {
    command: `${SUITE} --grep-invert day --system ./flood.mjs`,
    warmUp: PROGRAM_WARM_UP,
    peers: [{ ...RELEASE_0_7, maxRatios: { cpuSeconds: 0.33 } }],
  },
  page: {
    command: 'run day --simulate --system ./chatty.js',
    warmUp: PROGRAM_WARM_UP,
    peers: [
      {
        kind: 'workload',
        label: 'the client in Node.js',
        workload: { command: 'run day --simulate --system ./chatty-node.js' },
        maxRatios: { cpuSeconds: 1.3 },
      },
    ],
  },
  'graceful-fs': {
    command: `${SUITE} --system ./graceful.ts`,
    warmUp: PROGRAM_WARM_UP,
    peers: [
      {
        kind: 'workload',
        label: 'the server without graceful-fs',
        workload: { command: `${SUITE} --system ./server.flatline.ts` },
        maxRatios: { cpuSeconds: 1.5 },
      },
    ],
  },
  'memory-growth': {
    command: 'run crash --simulate 30h',
    warmUp: DETECTOR_WARM_UP,
    peers: [
      {
        kind: 'workload',
        label: '3h',
        workload: { command: 'run crash --simulate 3h' },
        maxRatios: { peakMegabytes: 1.3 },
      },
    ],
  },
};
