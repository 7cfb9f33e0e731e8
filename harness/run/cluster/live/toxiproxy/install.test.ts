import { expect, test } from 'vitest';
import { getPinnedReleaseAsset } from './install.ts';

test.each([
  ['linux', 'x64', 'toxiproxy-server-linux-amd64'],
  ['darwin', 'arm64', 'toxiproxy-server-darwin-arm64'],
  ['win32', 'x64', 'toxiproxy-server-windows-amd64.exe'],
])('%s on %s downloads %s', (platform, arch, file) => {
  expect(getPinnedReleaseAsset(platform, arch)).toEqual({
    file,
    sha256: expect.stringMatching(/^[0-9a-f]{64}$/),
  });
});

test('a platform without a release needs Go', () => {
  expect(() => getPinnedReleaseAsset('win32', 'arm64')).toThrow('needs Go');
});
