import { afterEach, expect, test, vi } from 'vitest';
import { createTestFolder } from '../../../dev/testing/projects.ts';
import { IMAGE_FIX } from './image.ts';
import { checkSandboxSupport } from './sandbox-problem.ts';

afterEach(() => void vi.unstubAllEnvs());

test.runIf(process.platform === 'linux')('the image does not advise installing programs', async () => {
  vi.stubEnv('PATH', createTestFolder());
  expect((await checkSandboxSupport())?.fix).toContain('sudo apt-get install iproute2');
  vi.stubEnv('FLATLINE_IN_IMAGE', '1');
  expect(await checkSandboxSupport()).toMatchObject({ code: 'sandbox-unavailable', fix: IMAGE_FIX });
});
