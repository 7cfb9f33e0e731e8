/** Holds `explain` to the results of the built-in scenarios. */
import { test } from 'vitest';
import { expectSameCountsOfDetectors } from '../../dev/testing/explained-runs.ts';

const SCENARIOS = [
  'lossy-link',
  'bursty-loss',
  'gc-pause',
  'sick-observer',
  'slow-observer',
  'clock-jump',
  'restart-storm',
  'flapping',
  'partition-drop',
  'partition-hold',
  'crash-after-heal',
  'systems-outage',
];

test('explain counts the false positives of detectors in each scenario', () =>
  expectSameCountsOfDetectors(SCENARIOS));
