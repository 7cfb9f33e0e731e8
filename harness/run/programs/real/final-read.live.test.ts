/** Checks that the final read-back gives a verdict although a node is still unresponsive. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { createTestFolder, writeTestFiles } from '../../../dev/testing/projects.ts';
import { run } from '../../../index.ts';
import { checkSandboxSupport } from './sandbox-problem.ts';

const SYSTEMS = new URL('../../../dev/testing/subjects/systems.ts', import.meta.url).href;

/** The client reads from the first node, which is paused until after the trial. */
const FIRST_NODE_PAUSED = {
  warmup: '500ms',
  duration: '7s',
  stretch: false,
  faults: [
    { fault: 'crash', node: 'n2', at: '2s', for: '1s' },
    { fault: 'pause', node: 'n1', at: '6s' },
  ],
  thresholds: { writes_lost: '<= 0' },
};

test.skipIf(await checkSandboxSupport()).each([
  ['none', 'pass', 0],
  ['loses-data', 'fail', expect.any(Number)],
])('a store with the bug %s gets the verdict %s', async (bug, verdict, lost) => {
  const folder = createTestFolder();
  writeTestFiles(folder, {
    'store.ts': `import { defineBuggyStoreSystem } from '${SYSTEMS}';\nexport default defineBuggyStoreSystem('${bug}');\n`,
  });
  const { json } = await run({ system: join(folder, 'store.ts'), scenario: FIRST_NODE_PAUSED });
  expect(json.scenarios[0]!.checks).toMatchObject([{ verdict, measured: { value: lost } }]);
});
