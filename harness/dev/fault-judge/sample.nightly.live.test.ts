/**
 * Judges overlapping faults on heartbeats. This needs an idle host: no trace records how far Toxiproxy and
 * the delay lines fall behind a hundred connections a second.
 */
import { test } from 'vitest';
import { aimAt, BANDWIDTH_CELLS, CELLS, drawFaultPairs } from '../testing/across-tiers/fault-sample.ts';
import { createTestFolder } from '../testing/projects.ts';
import { judgeFaultDelivery } from './judge-trial.ts';
import { expectCoverage, expectNoViolations } from './runs/assertions.ts';
import { runScenarioTexts } from './runs/command.ts';
import { RANDOM_FAULTS_END_MS } from './runs/fault-combinations.ts';
import { readTrialEvidence } from './runs/trace-evidence.ts';

test('oneshot and stream through Toxiproxy, with one cell for each sender', async (context) => {
  const cellsByTransport = {
    oneshot: [...Object.values(CELLS), ...drawFaultPairs(4, ['everywhere', 'singleMessages'], 'oneshot')],
    stream: [
      ...Object.values({ ...CELLS, ...BANDWIDTH_CELLS }),
      ...drawFaultPairs(4, ['everywhere', 'bandwidth'], 'stream'),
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
