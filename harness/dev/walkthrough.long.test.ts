/**
 * Follows the README with the packed package. The nightly tests follow it and Getting started from a fresh
 * clone, which makes npm install all development dependencies three times.
 */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { packageRoot } from '../base/util/host.ts';
import {
  defineNewUserTests,
  GETTING_STARTED_STEPS,
  README_STEPS,
  runSetupCommand,
} from './testing/new-user.ts';
import { getPackedFlatline } from './testing/package.ts';
import { createTestFolder } from './testing/projects.ts';

test('installs flatline in the same way from both pages', () => {
  expect(GETTING_STARTED_STEPS.inClone).toEqual([]);
  expect(README_STEPS.install.command).toBe(`${GETTING_STARTED_STEPS.install.command} happy-dom`);
});

defineNewUserTests(getPackedFlatline, 'readme');

test('runs the demo', async () => {
  const out = createTestFolder();
  await runSetupCommand(`npm run demo -- --out ${out}`, packageRoot());
  expect(existsSync(join(out, 'latest/report.html'))).toBe(true);
});
