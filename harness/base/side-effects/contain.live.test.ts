import { expect, test } from 'vitest';
import { createTestFolder, writeTestFiles } from '../../dev/testing/projects.ts';
import { run } from '../../index.ts';

test.for([
  ['exits', 'process.exit(0)', /process\.exit\(0\) was called \(\S*mine\.mjs:4:/],
  ['throws', "throw new Error('no webhook')", /no webhook \(\S*mine\.mjs:4:/],
] as const)('a detector that %s only in a live node fails the run', async ([, code, message]) => {
  const folder = createTestFolder();
  writeTestFiles(folder, {
    'mine.mjs': `import { defineDetector } from 'flatline';
      export default defineDetector({ create: () => ({ heartbeat(at) {
        if (process.argv[1].includes('live')) process.nextTick(() => {
          ${code};
        });
        return at + 500;
      } }) });`,
  });
  const scenario = { topology: { shape: 'star', senders: 1 }, trials: 1, duration: '5s' } as const;
  await expect(run({ scenario, detectors: [`${folder}/mine.mjs`] })).rejects.toMatchObject({
    code: 'detector-failed',
    message: expect.stringMatching(message),
  });
});
