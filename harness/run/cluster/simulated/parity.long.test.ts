/** Tests that the network treats heartbeats identically with and without a protocol. */
import { expect } from 'vitest';
import { linkName } from '../../../base/model/cluster.ts';
import { definePushParityTests } from '../../../dev/testing/clusters.ts';
import { buildTestProtocol } from '../../../dev/testing/literal-patterns.ts';
import { computeParityMetrics, listParityDifferences } from '../../../dev/testing/parity.ts';
import { fc, planTestTrials, prop, scenarioArbitrary } from '../../../dev/testing/scenarios.ts';
import { simulateTestTrial } from '../../../dev/testing/simulated.ts';
import { collectDeliveryChecks } from '../../../dev/testing/trials.ts';
import { SIMULATED_CAPABILITIES, type UnsupportedCapabilityCheck } from '../capabilities.ts';

definePushParityTests('simulated', { count: 0, detection: 5 });

/** Delay distributions without a mean make the results depend too much on chance. */
const usual = scenarioArbitrary('100ms', '50ms').map((given) => ({
  ...given,
  simulated: { restart: given.simulated?.restart ?? '0ms' },
}));

prop.prop([usual, fc.nat()], { numRuns: 40 })('any combination of faults', async (given, seed) => {
  const transport = given.heartbeat?.transport ?? 'oneshot';
  const refuses: UnsupportedCapabilityCheck = (capability) =>
    SIMULATED_CAPABILITIES.refuses(capability, transport);
  const run = (pattern?: 'push') => {
    const heartbeat = { ...given.heartbeat, ...(pattern && { pattern }) };
    const { plans, problems } = planTestTrials({ ...given, heartbeat }, seed, refuses);
    // Some faults exclude each other.
    fc.pre(problems.length === 0);
    const use = pattern && buildTestProtocol(pattern);
    return simulateTestTrial({ ...plans[0]!, ...(use && { pattern: use }) });
  };
  const plain = await run();
  const push = await run('push');
  const links = plain.plan.links.map(linkName);
  for (const timeout of [150, 300, 600]) {
    const figures = await Promise.all(
      [plain, push].map((trial) => computeParityMetrics([trial], links, timeout)),
    );
    expect(listParityDifferences(figures[0]!, figures[1]!, { count: 3, detection: 150 })).toEqual([]);
  }
  expect(collectDeliveryChecks(push).listed.flatMap(({ missed }) => missed)).toEqual([]);
});
