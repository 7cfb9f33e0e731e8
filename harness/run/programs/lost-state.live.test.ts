/** Crashes followers with and without their state, live and in virtual time. */
import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { createTestFolder, writeTestFiles } from '../../dev/testing/projects.ts';
import { run } from '../../index.ts';
import type { ScenarioInput } from '../scenario/schema.ts';
import { checkSandboxSupport } from './real/sandbox-problem.ts';

const problem = await checkSandboxSupport();

/** n3 leads. A node prints and changes what its directory holds, and n3 refuses to start afresh a second time. */
const NODE = `import { appendFileSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
const [name, starts] = process.argv.slice(2);
if (name === 'n3' && starts !== '1') process.exit(7);
if (name === 'n3') console.log('leading');
const found = \`ready \${readFileSync('given', 'utf8')} \${existsSync('own')}\`;
appendFileSync('given', '+');
writeFileSync('own', '');
console.log(found);
setInterval(() => {}, 1000);
`;

const SYSTEM = `import { defineSystem } from 'flatline';
const starts = new Map();
export default defineSystem({
  settings: {},
  run: {
    members: 3,
    settle: 100,
    leads: [/^leading/],
    start({ name, folder }) {
      starts.set(folder, (starts.get(folder) ?? 0) + 1);
      const command = ['node', import.meta.dirname + '/node.mjs', name, String(starts.get(folder))];
      return [{ command, files: { given: 'text' }, ready: /^ready/ }];
    },
  },
});
`;

function buildScenario(name: string, faults: ScenarioInput['faults']): ScenarioInput {
  return { name, warmup: '100ms', stretch: false, duration: '2s', faults };
}

describe.for(['simulated', 'live'])('%s', (mode) => {
  test.skipIf(mode === 'live' && problem)('`state: lost` empties the directory of a follower', async () => {
    const folder = createTestFolder();
    writeTestFiles(folder, { 'node.mjs': NODE, 'system.mjs': SYSTEM });
    const crash = { fault: 'crash', node: 'follower', exact: true, for: '200ms' } as const;
    const { json } = await run({
      system: join(folder, 'system.mjs'),
      scenario: [
        buildScenario('wipe', [
          { ...crash, state: 'lost' },
          { ...crash, at: '1500ms' },
        ]),
        buildScenario('refusal', [{ ...crash, node: 'leader', state: 'lost' }]),
      ],
      simulate: mode === 'simulated',
      out: join(folder, 'out'),
      keepLogs: true,
      reporters: [],
      jobs: 1,
    });
    expect(json.scenarios[0]!.invalid).toEqual([]);
    expect(json.skipped).toMatchObject([{ name: 'refusal', reason: expect.stringContaining('exit code 7') }]);
    const listStarts = (node: string): string[] | null =>
      readFileSync(globSync(join(folder, `out/**/*wipe*/**/${node}.log`))[0]!, 'utf8').match(/ready .*/g);
    expect(['n1', 'n2', 'n3'].map(listStarts)).toEqual([
      ['ready text false', 'ready text false'],
      ['ready text false', 'ready text+ true'],
      ['ready text false'],
    ]);
  });
});
