/** Judges a sample of overlapping faults on real sockets. All runs wait at the same time. */
import { describe, test } from 'vitest';
import { checkSandboxSupport } from '../../run/programs/real/sandbox-problem.ts';
import { aimAt, BANDWIDTH_CELLS, CELLS, drawFaultPairs } from '../testing/across-tiers/fault-sample.ts';
import { createTestFolder } from '../testing/projects.ts';
import { FaultJudgement } from './judgement.ts';
import { expectCoverage, expectNoViolations } from './runs/assertions.ts';
import { RANDOM_FAULTS_END_MS } from './runs/fault-combinations.ts';
import { judgeStampedConnection, runStampedConnection } from './runs/stamped-connection.ts';

const lacksNamespaces = (await checkSandboxSupport()) !== undefined;

describe.concurrent('live', () => {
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
        drawFaultPairs(4, ['everywhere', 'bandwidth'], 'connection'),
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
