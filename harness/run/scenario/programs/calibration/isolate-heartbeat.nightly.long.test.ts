import { test } from 'vitest';
import { expectDrawnSettingsOrUnknown } from '../../../../dev/testing/across-tiers/drawn-ends.ts';

const SEEDS = Array.from({ length: 56 }, (_, i) => 4 + i);

test.each(SEEDS)('the settings of seed %i are the drawn ones, or unknown', expectDrawnSettingsOrUnknown);
