import { test } from 'vitest';
import { expectDrawnSettingsOrUnknown } from '../../../../dev/testing/across-tiers/drawn-ends.ts';
import { drawNightlySample } from '../../../../dev/testing/nightly-sample.ts';

const SEEDS = Array.from({ length: 58 }, (_, i) => 2 + i);

test.each(drawNightlySample('isolate-heartbeat', SEEDS))(
  'the settings of seed %i are the drawn ones, or unknown',
  expectDrawnSettingsOrUnknown,
);
