/**
 * Follows the README with the packed package. The nightly tests follow it and Getting started from a fresh
 * clone, which makes npm install all development dependencies three times.
 */

import { expect, test } from 'vitest';
import { defineNewUserTests, GETTING_STARTED_STEPS, README_STEPS } from './testing/new-user.ts';
import { getPackedFlatline } from './testing/package.ts';

test('installs flatline in the same way from both pages', () => {
  expect(GETTING_STARTED_STEPS.inClone).toEqual([]);
  expect(README_STEPS.install.command).toBe(GETTING_STARTED_STEPS.install.command);
});

defineNewUserTests(getPackedFlatline, ['README']);
