/** A protocol that declares no allowance is held to a multiple of the estimated one. */
import { expect, test } from 'vitest';
import { createTestFolder, writeTestFiles } from '../../../dev/testing/projects.ts';
import { run } from '../../../index.ts';

const API = new URL('../../../index.ts', import.meta.url).href;

/** Trusts a restarted peer again only after `grudge` ms. */
function buildProtocol(grudge, allowance) {
  return `import { definePattern } from '${API}';
  export default definePattern({
    counts: 'suspect',
    ${allowance}
    create(_, node) {
      const heardAt = new Map();
      const bannedUntil = new Map();
      node.every(node.interval, () => {
        for (let peer = 0; peer < node.size; peer++) {
          if (peer === node.self) continue;
          node.send(peer, 'beat', 0, 4);
          const isSilent = node.now() - (heardAt.get(peer) ?? node.now()) > 500;
          node.think(peer, isSilent || node.now() < bannedUntil.get(peer) ? 'suspect' : 'trust');
        }
      });
      return {
        beat(from) {
          if (node.now() - heardAt.get(from) > 500) bannedUntil.set(from, node.now() + ${grudge});
          heardAt.set(from, node.now());
        },
      };
    },
  });`;
}

test.each([
  ['a little beyond the estimate', 3000, '', 0],
  ['for two minutes', 120_000, '', 2],
  ['for two minutes, as it declares', 120_000, 'allowance: () => 130_000,', 0],
])('a protocol that suspects a restarted node %s', async (_, grudge, allowance, falsePositives) => {
  const folder = createTestFolder();
  writeTestFiles(folder, { 'grudge.mjs': buildProtocol(grudge, allowance) });
  const scenario = {
    topology: { shape: 'all-to-all', nodes: 3 },
    heartbeat: { pattern: `${folder}/grudge.mjs` },
    duration: '3m',
    faults: [{ fault: 'crash', node: 'n1', at: '5s', for: '2s' }],
  };
  const [{ rows, warnings }] = (await run({ scenario, simulate: true })).json.scenarios;
  expect(rows[0].metrics.false_positives.value).toBe(falsePositives);
  const limits = warnings.filter(({ id }) => id === 'estimated-allowance').map(({ message }) => message);
  expect(limits).toEqual(falsePositives > 0 ? [expect.stringContaining('at most 5.5 s')] : []);
});
