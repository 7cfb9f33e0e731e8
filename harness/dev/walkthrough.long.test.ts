/**
 * Follows the README with the packed package. The nightly tests follow it and Getting started from a fresh
 * clone, which makes npm install all development dependencies three times.
 */

import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { packageRoot } from '../base/util/host.ts';
import { readGuideText } from './testing/guides.ts';
import { defineNewUserTests, followSteps, GETTING_STARTED_STEPS, README_STEPS } from './testing/new-user.ts';
import { getPackedFlatline } from './testing/package.ts';
import { createTestFolder } from './testing/projects.ts';

test('installs flatline in the same way from both pages', () => {
  expect(GETTING_STARTED_STEPS.inClone).toEqual([]);
  expect(README_STEPS.install.command).toBe(GETTING_STARTED_STEPS.install.command);
});

defineNewUserTests(getPackedFlatline, 'readme');

test('runs the demo, which prints what the README shows and repeats its settings live', async () => {
  const out = createTestFolder();
  const [, output] = /^```\n(Best with a heartbeat.*?)\n```$/ms.exec(readGuideText('README.md'));
  await followSteps(
    [{ kind: 'command', command: `npm run -s demo -- --out ${out}`, exitCode: 0, output }],
    packageRoot(),
  );
  const { scenarios, findings } = JSON.parse(readFileSync(join(out, 'latest/result.json'), 'utf8'));
  const listLabels = ({ rows }) => rows.map(({ label }) => label);
  const ranked = listLabels(scenarios.find(({ id }) => id === 'two-regions.1s'));
  expect(ranked.slice(5)).toEqual(['phi defaults', 'akka defaults', 'cassandra defaults']);
  expect(scenarios.filter(({ cluster }) => cluster === 'live').map(listLabels)).toEqual([
    [...ranked, 'fixed timeout=1500ms', 'fixed timeout=2500ms'],
  ]);
  expect(findings.find(({ kind }) => kind === 'repeated live')).toMatchObject({
    planned: 1,
    isHarsher: true,
  });
  expect(existsSync(join(out, 'latest/report.html'))).toBe(true);
});
