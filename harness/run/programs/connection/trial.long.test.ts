/** Tests which ends and which timeouts the expectations of a connection trial apply to. */

import { expect, test } from 'vitest';
import {
  FULL_PARTITION,
  HEARTBEAT_SETTINGS,
  HEARTBEAT_SOURCE,
  runPhases,
  SILENT_PHASES,
} from '../../../dev/testing/across-tiers/connection-phases.ts';

function simulate(source: string, settings: string, phasesByName: Record<string, object[]>) {
  return runPhases(source, settings, phasesByName, ['--simulate']);
}

test('only the watchers must detect silence', async () => {
  const blindServer = HEARTBEAT_SOURCE.replace(
    '(socket) => watch(socket, context, options)',
    '(socket) => watch(socket, context, { ...options, neverChecks: true })',
  );
  const [both, client] = await Promise.all([
    simulate(blindServer, HEARTBEAT_SETTINGS, { it: SILENT_PHASES }),
    simulate(`${blindServer}\nexport const watchers = ['client'];`, HEARTBEAT_SETTINGS, {
      it: SILENT_PHASES,
    }),
  ]);
  expect(both.expectations('it')).toEqual(['fail', 'pass']);
  expect(client.expectations('it')).toEqual(['pass', 'pass']);
});

test('a sweep delays and checks each configuration by its own timeout', async () => {
  const delay = { fault: 'latency', from: 'server', to: 'client', delay: '0.7 timeout' };
  const expected = [{ suspected: { nodes: 'all', within: '1.4 promise' } }];
  const { scenario, falsePositives, expectations } = await simulate(
    HEARTBEAT_SOURCE,
    'interval=500ms,timeout=2s|5s',
    {
      slow: [{ name: 'slow', for: '1.5 promise', faults: [delay] }],
      excused: [{ name: 'silent', for: '1.5 promise', faults: [FULL_PARTITION], expect: expected }],
    },
  );
  expect(falsePositives('slow')).toEqual([0, 0]);
  expect(expectations('excused')).toEqual(['pass', 'pass']);
  expect(
    scenario('excused').checks.flatMap(({ condition }) => /within (\S+)/.exec(condition)?.[1] ?? []),
  ).toEqual(['3.5s', '7.7s']);
  // Both ends observe for 1.5 promises.
  expect(scenario('slow').rows.map(({ figures }) => figures.observedTime)).toEqual([7500, 16_500]);
});
