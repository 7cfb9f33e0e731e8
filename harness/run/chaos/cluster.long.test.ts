/** Tests chaos searches of clusters from `defineSystem` in virtual time. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { createTestFolder, writeTestFiles } from '../../dev/testing/projects.ts';
import { writeClusterDefinition } from '../../dev/testing/virtual-cluster/define.ts';
import { run } from '../../index.ts';
import { ScenarioTraceReader, scenarioTracePath } from '../../trace/run-traces.ts';
import type { ChaosKind } from '../scenario/chaos/schema.ts';

const MEMBER = new URL('../../dev/testing/virtual-cluster/udp-member.js', import.meta.url);

async function search(system: string[], kinds: ChaosKind[], trials: number) {
  const scenario = {
    name: 'search',
    warmup: '1s',
    chaos: { kinds, detection: '700ms', recovery: '1s' },
    trials,
  };
  const { json, folder } = await run({
    scenario,
    system,
    simulate: true,
    out: createTestFolder(),
    reporters: [],
    jobs: 1,
  });
  return { ...json.scenarios[0]!, shrunk: json.shrunk ?? [], folder: folder! };
}

test('short crashes, sleep and clock jumps leave a search valid, and only the broken cluster fails', async () => {
  const system = [
    writeClusterDefinition({ transport: 'udp' }),
    writeClusterDefinition({ transport: 'udp', bug: 'any-sender' }),
  ];
  const { id, invalid, checks, shrunk, folder } = await search(system, ['crash', 'pause', 'clock-jump'], 12);
  const trials = [...new ScenarioTraceReader(scenarioTracePath(folder, id)).trials()];
  const effects = trials.flatMap(({ plan }) => plan.faultEvents.map(({ effect }) => effect));
  expect(effects).toContainEqual(expect.objectContaining({ kind: 'paused', asleep: true }));
  expect(effects).toContainEqual(expect.objectContaining({ kind: 'wall-clock' }));
  expect(invalid).toEqual([]);
  expect(checks.map(({ row, rule, verdict }) => `${row} ${rule!.name} ${verdict}`)).toEqual([
    'healthy detection pass',
    'healthy recovery pass',
    'any-sender detection fail',
    'any-sender recovery pass',
  ]);
  expect(shrunk).toMatchObject([{ row: 'any-sender', rule: 'detection', faults: [{ fault: 'crash' }] }]);
});

test('a node that throws is shrunk to one fault, whatever it logged before', async () => {
  const folder = createTestFolder();
  writeTestFiles(folder, {
    'fragile.mjs': `import '${MEMBER}';
      let last = Date.now();
      setInterval(() => {
        if (Date.now() < last) throw new Error('time ran backwards');
        last = Date.now();
      }, 100);`,
  });
  const program = JSON.stringify(join(folder, 'fragile.mjs'));
  const start = `start: (me, ...rest) => [{ ...member(me, ...rest), command: ['node', ${program}, me.name] }]`;
  const system = writeClusterDefinition({ transport: 'udp', run: start });
  const { shrunk } = await search([system], ['pause', 'clock-jump'], 2);
  expect(shrunk[0]).toMatchObject({ rule: 'error', faults: [{ fault: 'clock-jump', direction: 'back' }] });
  expect(shrunk[0]!.why).toContain('time ran backwards');
  expect(shrunk[0]!.why).not.toContain('.log');
});
