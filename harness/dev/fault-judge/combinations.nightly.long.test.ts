/** Judges seeded pairs and triples of faults on one link, in simulated time. */
import { describe, expect, test } from 'vitest';
import { Rng } from '../../base/stats/random.ts';
import { createTestFolder } from '../testing/projects.ts';
import { judgeFaultDelivery } from './judge-trial.ts';
import { FaultJudgement } from './judgement.ts';
import { expectCoverage, expectNoViolations } from './runs/assertions.ts';
import { drawOverlappingFaults, RANDOM_FAULTS_END_MS } from './runs/fault-combinations.ts';
import { simulateScenarioText } from './runs/simulate.ts';
import { judgeStampedConnection, runStampedConnection } from './runs/stamped-connection.ts';
import { readTrialEvidence } from './runs/trace-evidence.ts';

/** The longest delays of three faults fit between the end of the faults and the end of the trial. */
const TIMES = { warmup: '500ms', duration: `${RANDOM_FAULTS_END_MS + 6000}ms` };

const FAMILIES = {
  oneshot: ['everywhere', 'singleMessages', 'nodes'],
  stream: ['everywhere', 'bandwidth', 'nodes'],
};

describe.each([2, 3])('%i faults', (count) => {
  test.each([
    { transport: 'oneshot', pattern: undefined, cases: 200 },
    { transport: 'stream', pattern: undefined, cases: 200 },
    { transport: 'oneshot', pattern: 'push', cases: 100 },
    { transport: 'stream', pattern: 'push', cases: 100 },
    { transport: 'oneshot', pattern: 'swim', cases: 50 },
  ])('on $transport, protocol $pattern', async ({ transport, pattern, cases }) => {
    const link = { from: 'n1', to: pattern ? 'n2' : 'observer' };
    const judgement = new FaultJudgement();
    for (let seed = 0; seed < cases; seed++) {
      const random = new Rng(seed, count, transport, pattern ?? 'plain');
      const text = {
        ...TIMES,
        topology: pattern ? { shape: 'all-to-all', nodes: 2 } : { shape: 'star', senders: 1 },
        heartbeat: { transport, bytes: 150, ...(pattern && { pattern }) },
        seed,
        faults: drawOverlappingFaults(random, count, FAMILIES[transport], link),
      };
      const [trial] = await simulateScenarioText(text);
      expectNoViolations(judgeFaultDelivery(text, readTrialEvidence(trial), { judgement }), text);
    }
    expectCoverage(judgement, { minJudged: 100 * cases, maxUnjudgedShare: 0.01 });
    expect(judgement.draws.count('delay')).toBeGreaterThan(cases);
  });
});

test('pairs and triples of faults on a TCP connection in virtual time', async () => {
  const families = ['everywhere', 'singleMessages', 'bandwidth', 'nodes'];
  const link = { from: 'client', to: 'server' };
  const scenarios = Array.from({ length: 60 }, (_, seed) => {
    const faults = drawOverlappingFaults(new Rng(seed, 'connection'), 2 + (seed % 2), families, link);
    return [`case-${seed}`, { ...TIMES, stretch: false, faults }];
  });
  const runs = await runStampedConnection(createTestFolder(), Object.fromEntries(scenarios), ['--simulate']);
  const judgement = new FaultJudgement();
  for (const run of runs) expectNoViolations(judgeStampedConnection(run, judgement), run.text);
  expectCoverage(judgement, { minJudged: 8000, maxUnjudgedShare: 0.2 });
});
