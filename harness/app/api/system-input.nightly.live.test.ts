import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { createTestFolder, writeTestFiles } from '../../dev/testing/projects.ts';
import star from '../../dev/testing/real-system/star.ts';
import { run } from '../../index.ts';
import { checkSandboxSupport } from '../../run/programs/real/sandbox-problem.ts';

const SCENARIO = `stretch: false
warmup: 500ms
duration: 4s
faults: [{ fault: crash, node: n2, at: 500ms, for: 3s, sockets: silent }]
`;

const problem = await checkSandboxSupport();

test.skipIf(problem)(
  'run() starts an imported system and a sweep, and finds each as it was passed',
  async () => {
    const path = fileURLToPath(new URL('../../dev/testing/real-system/star.ts', import.meta.url));
    const sweep = `${path}:timeout=500|600`;
    const folder = createTestFolder();
    writeTestFiles(folder, { 'short.yaml': SCENARIO });
    const result = await run({ scenario: join(folder, 'short.yaml'), system: [star, sweep], trials: 1 });
    expect(result.candidate(star).label).toBe('star');
    expect(result.candidate(`${path}:timeout=600`).label).toBe('star timeout=600ms');
    expect(() => result.candidate(sweep)).toThrow(expect.objectContaining({ code: 'unknown-name' }));
    expect(result.json.scenarios[0]!.again).toContain(`star.ts --system "${sweep}"`);
  },
);
