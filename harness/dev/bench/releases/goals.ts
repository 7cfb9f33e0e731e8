/** The commands that the benchmark of built packages measures, by the name of their group. */
import { EXIT_CODES } from '../../../base/util/errors.ts';
import type { ReleaseGoal, WorkloadGoal } from './comparison.ts';

const RELEASE_0_4 = '22867707';
const RELEASE_0_6 = '8a288f08';
/** The release that simulated detectors fastest. */
const FASTEST_RELEASE = 'bb2cd8e0';
/** The first commit with all scenarios of 0.7.0, before they were tuned. */
const UNTUNED_SUITE = 'fada25ce';

const SUITE = 'run --suite connection --simulate';
const SUITE_WITHOUT_DAY = `${SUITE} --grep-invert day`;

export const RELEASE_GOALS: Readonly<Record<string, ReleaseGoal>> = {
  suite: {
    command: `${SUITE} --system ./readme/heartbeat.mjs`,
    exitCode: EXIT_CODES.failed,
    measure: 'elapsedSeconds',
    maxRatios: { [UNTUNED_SUITE]: 0.7, [RELEASE_0_6]: 2 },
  },
  idle: {
    command: 'run idle --simulate --system ./readme/heartbeat.mjs',
    measure: 'elapsedSeconds',
    maxRatios: { [RELEASE_0_6]: 0.6 },
  },
  chaos: {
    command: 'run chaos --simulate --jobs 1 --system ./heartbeat.mjs',
    measure: 'cpuSeconds',
    maxRatios: { [RELEASE_0_4]: 0.25 },
  },
  minute: {
    command: 'run crash -d phi --simulate 1m',
    measure: 'elapsedSeconds',
    maxRatios: { [FASTEST_RELEASE]: 1 },
  },
  hours: {
    command: 'run lossy-link -d fixed phi chen --simulate 10h',
    measure: 'elapsedSeconds',
    maxRatios: { [FASTEST_RELEASE]: 1 },
  },
  standard: {
    command: 'run --suite standard --simulate 10m',
    measure: 'elapsedSeconds',
    maxRatios: { [RELEASE_0_6]: 0.75 },
  },
  memory: {
    command: 'run crash --simulate 3h',
    measure: 'peakMegabytes',
    maxRatios: { [RELEASE_0_6]: 0.7 },
  },
};

export const WORKLOAD_GOALS: Readonly<Record<string, WorkloadGoal>> = {
  'memory-growth': {
    command: 'run crash --simulate 30h',
    measure: 'peakMegabytes',
    peer: { label: '3h', command: 'run crash --simulate 3h' },
    maxRatio: 1.3,
  },
  'graceful-fs': {
    command: `${SUITE} --system ./graceful.ts`,
    measure: 'cpuSeconds',
    peer: { label: 'the server without graceful-fs', command: `${SUITE} --system ./server.flatline.ts` },
    maxRatio: 1.5,
  },
  page: {
    command: 'run day --simulate --system ./chatty.js',
    measure: 'cpuSeconds',
    peer: { label: 'the client in Node.js', command: 'run day --simulate --system ./chatty-node.js' },
    maxRatio: 1.3,
  },
  // Both pages fail `hidden`.
  chatty: {
    command: `${SUITE} --system ./chatty.js`,
    exitCode: EXIT_CODES.failed,
    measure: 'cpuSeconds',
    peer: { label: 'quiet.js', command: `${SUITE} --system ./quiet.js`, exitCode: EXIT_CODES.failed },
    maxRatio: 3,
  },
  flood: {
    command: `${SUITE_WITHOUT_DAY} --system ./flood.mjs`,
    measure: 'cpuSeconds',
    peer: { label: 'its stated interval', command: `${SUITE_WITHOUT_DAY} --system ./flood.mjs:divisor=1` },
    maxRatio: 5,
  },
};
