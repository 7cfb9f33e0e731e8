/** Judges a sample of overlapping faults on real sockets. All runs wait at the same time. */
import { describe, test } from 'vitest';
import { Rng } from '../../base/stats/random.ts';
import { checkSandboxSupport } from '../../run/cluster/real/sandbox-problem.ts';
import { createTestFolder } from '../testing/projects.ts';
import { judgeFaultDelivery } from './judge-trial.ts';
import { FaultJudgement } from './judgement.ts';
import { expectCoverage, expectNoViolations } from './runs/assertions.ts';
import { runScenarioTexts } from './runs/command.ts';
import { drawOverlappingFaults, RANDOM_FAULTS_END_MS } from './runs/fault-combinations.ts';
import { judgeStampedConnection, runStampedConnection } from './runs/stamped-connection.ts';
import { readTrialEvidence } from './runs/trace-evidence.ts';

const lacksNamespaces = (await checkSandboxSupport()) !== undefined;

const SLOW_LINK = { fault: 'latency', delay: '800ms', for: '3s' };
const HOLD = { fault: 'partition', kind: 'hold', at: '1s', for: '1500ms' };

/** Each cell is the faults of one link. They end within 3 s. */
const CELLS = {
  spike: [{ fault: 'spike', peak: '2s', for: '3s' }],
  shortLatency: [{ fault: 'latency', delay: '1500ms', for: '900ms' }],
  latencyAndHold: [SLOW_LINK, HOLD],
  holdAndDrop: [
    { ...HOLD, at: '0s', for: '3s' },
    { fault: 'partition', kind: 'drop', at: '1s', for: '1s' },
  ],
  twoJitters: [
    { fault: 'latency', delay: '200ms', jitter: '40ms', for: '3s' },
    { fault: 'latency', delay: '100ms', jitter: '40ms', for: '3s' },
  ],
};
const ONESHOT_CELLS = {
  loss: [{ fault: 'loss', rate: '40%', for: '3s' }],
  ramp: [{ fault: 'ramp', end: '2s', steps: 4, for: '3s' }],
  flapping: [{ fault: 'flapping', kind: 'drop', down: '1s', up: '500ms', for: '3s' }],
};
const BANDWIDTH_CELLS = {
  bandwidthAndHold: [
    { fault: 'bandwidth', kilobytesPerSecond: 2, for: '3s' },
    { ...HOLD, at: '0s' },
  ],
  bandwidthAndLatency: [{ fault: 'bandwidth', kilobytesPerSecond: 1, for: '3s' }, SLOW_LINK],
};

const aimAt = (link, faults) => faults.map((fault) => ({ ...fault, ...link }));

function drawPairs(count, families, name) {
  return Array.from({ length: count }, (_, seed) =>
    drawOverlappingFaults(new Rng(seed, 'live', name), 2, families, { from: 'all', to: 'all' }),
  );
}

describe.concurrent('live', () => {
  test('oneshot and stream through Toxiproxy, with one cell for each sender', async (context) => {
    const cellsByTransport = {
      oneshot: [
        ...Object.values({ ...CELLS, ...ONESHOT_CELLS }),
        ...drawPairs(4, ['everywhere', 'singleMessages'], 'oneshot'),
      ],
      stream: [
        ...Object.values({ ...CELLS, ...BANDWIDTH_CELLS }),
        ...drawPairs(4, ['everywhere', 'bandwidth'], 'stream'),
      ],
    };
    const scenarios = Object.entries(cellsByTransport).map(([transport, cells]) => [
      transport,
      {
        topology: { shape: 'star', senders: cells.length },
        heartbeat: { transport, bytes: 150 },
        detectors: ['fixed:timeout=1m'],
        warmup: '2s',
        duration: `${RANDOM_FAULTS_END_MS + 5000}ms`,
        faults: cells.flatMap((cell, i) => aimAt({ from: `n${i + 1}`, to: 'observer' }, cell)),
      },
    ]);
    const runs = await runScenarioTexts(createTestFolder(context), Object.fromEntries(scenarios), [
      '--jobs',
      '1',
    ]);
    for (const { name, text, trial } of runs) {
      const judgement = judgeFaultDelivery(text, readTrialEvidence(trial));
      expectNoViolations(judgement, name);
      expectCoverage(judgement, { minJudged: 800, maxUnjudgedShare: 0.1 });
    }
  });

  /** A connection has one link in each direction, so its cells follow one another. */
  async function judgeConnection(context, flags, coverage) {
    const link = { from: 'client', to: 'server' };
    const toScenario = (cells, length) => ({
      stretch: false,
      warmup: '1s',
      phases: cells.map((cell, i) => ({ name: `cell-${i}`, for: length, faults: aimAt(link, cell) })),
    });
    const scenarios = {
      cells: toScenario(Object.values({ ...CELLS, ...BANDWIDTH_CELLS }), '4s'),
      pairs: toScenario(
        drawPairs(4, ['everywhere', 'bandwidth'], 'connection'),
        `${RANDOM_FAULTS_END_MS + 2000}ms`,
      ),
    };
    const runs = await runStampedConnection(createTestFolder(context), scenarios, ['--jobs', '2', ...flags]);
    const judgement = new FaultJudgement();
    for (const run of runs) expectNoViolations(judgeStampedConnection(run, judgement), run.name);
    expectCoverage(judgement, coverage);
  }

  test('a TCP connection through Toxiproxy', (context) =>
    judgeConnection(context, [], { minJudged: 600, maxUnjudgedShare: 0.35 }));

  test.skipIf(lacksNamespaces)('a TCP connection on the kernel network', (context) =>
    judgeConnection(context, ['--kernel-network'], { minJudged: 250, maxUnjudgedShare: 0.75 }),
  );
});
