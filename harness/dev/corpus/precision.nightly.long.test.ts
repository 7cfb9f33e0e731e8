/** Pins every finding for eight well-kept libraries, so that no false one returns and no defect is lost. */
import { expect, test } from 'vitest';
import { isAdvice } from '../../../reports/programs/failures/advice.ts';
import { drawNightlySample } from '../testing/nightly-sample.ts';
import { MAX_RELEASES_RUN_TIME_MS, simulateReleases } from './run-releases.ts';

const LIBRARIES = {
  ably: [{ ably: '2.28.0' }, ['fail wall-clock']],
  convex: [{ convex: '1.51.1' }, ['advice offline-ignored']],
  liveblocks: [{ '@liveblocks/client': '3.24.2' }, ['warn no-jitter']],
  pusher: [{ 'pusher-js': '8.6.0' }, ['advice idle-close', 'warn no-jitter']],
  viem: [
    { viem: '2.58.14' },
    [
      'fail first-connect-uncaught',
      'fail unanswered-heartbeats',
      'fail attempts-run-out',
      'advice offline-ignored',
      'warn attempt-hangs',
      'warn no-jitter',
    ],
  ],
  websocket: [{ websocket: '1.0.35' }, ['advice timer-before-input']],
  'websocket-ts': [
    { 'websocket-ts': '2.3.0' },
    ['fail no-timer', 'advice offline-ignored', 'warn attempt-hangs', 'advice idle-close', 'warn no-jitter'],
  ],
  xrpl: [
    { xrpl: '5.3.0' },
    [
      'fail first-connect-uncaught',
      'fail no-further-attempt',
      'fail input-ignored',
      // disconnect() rejects a pending ping, whose handler reconnects.
      'fail retry-after-close',
      // A close frame without an answer ends with the code 1006, which starts the retry timer.
      'fail retry-after-close',
      'warn graceful-close',
      'advice timer-before-input',
      'warn session-not-restored',
    ],
  ],
};

test.each(drawNightlySample('precision', Object.entries(LIBRARIES)))(
  '%s',
  async (name, [packages, expected]) => {
    const { result } = await simulateReleases([
      { name, file: `precision/${name}.js`, packages, installsAlone: true },
    ]);
    const findings = result.failures.map(
      (failure) => `${isAdvice(result, failure) ? 'advice' : failure.level} ${failure.diagnosis?.rule}`,
    );
    expect(findings).toEqual(expected);
  },
  MAX_RELEASES_RUN_TIME_MS,
);
