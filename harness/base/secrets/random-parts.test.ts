import { expect, onTestFinished, test, vi } from 'vitest';
import { createLineCleaner } from './clean-text.ts';
import { watchProgramSecrets } from './program-secrets.ts';
import { findRandomParts } from './random-parts.ts';

const KEY = '0123456789abcdef0123456789abcdef';

test.each([
  KEY,
  'k3x9madeup7q2w5z',
  'mAde-Up7_kQ2xZ9pL-4vB8nR_t5Yw1Hc',
  'mAdeUpkQxZpLvBnRtYwH',
  '12345678-aaaa-4bbb-8ccc-1234567890ab',
])('%s is a key', (key) => {
  expect(findRandomParts(`wss://feed.example/v3/${key}?format=json`)).toEqual([key]);
});

test.each([
  'wss://ec2-203-0-113-25.eu-central-1.compute.example/socket.io/?EIO=4',
  'https://mystorageaccount01.example/api/v2/orderBookLevel2Updates',
  'redis://k8s-prod-ec2-s3-v2.example:6379',
  '/usr/lib/x86_64-linux-gnu/internationalization/2026-12-01T10-00-00',
  'BTCUSDT_PERPETUAL,9007199254740991',
])('%s stays readable', (value) => {
  expect(findRandomParts(value)).toEqual([]);
});

test('a live program reports the key of a variable that it loads, once', () => {
  onTestFinished(() => void vi.unstubAllEnvs());
  const takeNewSecrets = watchProgramSecrets();
  takeNewSecrets();
  vi.stubEnv('FEED_URL', `wss://feed.example/v3/${KEY}`);
  expect([takeNewSecrets(), takeNewSecrets()]).toEqual([[KEY], []]);
});

test('an inherited value is searched only if it is a URL', () => {
  const url = `wss://feed.example/v3/${KEY}`;
  expect(createLineCleaner({ FEED_URL: url })(url, 100)).toBe('wss://feed.example/v3/•••');
  expect(createLineCleaner({ COMMIT: KEY })(KEY, 100)).toBe(KEY);
});
