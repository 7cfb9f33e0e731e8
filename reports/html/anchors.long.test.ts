import { expect, test } from 'vitest';
import type { Result, ScenarioResult } from '../../harness/base/result.ts';
import { AWKWARD_TEST_NAMES } from '../../harness/dev/testing/names.ts';
import { renderReportFiles } from '../../harness/dev/testing/reports.ts';
import { SAMPLE_RESULT_WITH_CHECKS, SAMPLE_RUN_RESULT } from '../../harness/dev/testing/results.ts';
import { deriveFindings } from '../../harness/judge/scoring/conclusions/findings.ts';
import { buildRunReport } from '../sections/run.ts';
import { getAnchorLookup } from './anchors.ts';

const [first] = SAMPLE_RESULT_WITH_CHECKS.scenarios as [ScenarioResult];
const scenarios = AWKWARD_TEST_NAMES.map((name) => ({
  ...first,
  id: name,
  title: name,
  name,
  rows: AWKWARD_TEST_NAMES.map((label) => ({ ...first.rows[0]!, label })),
  checks: first.checks.map((check) => ({ ...check, row: name })),
}));

test('no two names share an address, and letters of all scripts stay', () => {
  const anchorOf = getAnchorLookup(scenarios);
  const anchors = scenarios.flatMap((scenario) => [
    anchorOf(scenario),
    ...AWKWARD_TEST_NAMES.map((name) => anchorOf(scenario, name)),
  ]);
  expect(new Set(anchors).size).toBe(AWKWARD_TEST_NAMES.length * (AWKWARD_TEST_NAMES.length + 1));
  expect(anchors.join('')).not.toMatch(/[\s<>"&%#]/);
  const own = scenarios.map((scenario) => anchorOf(scenario));
  expect(own).toEqual(
    expect.arrayContaining(['测试-网络', 'परीक्षण', '🚀-rocket', 'a-b', 'a-b~2', 'a-b~3', 'today~2']),
  );
});

test('plain names keep the addresses that people have stored', () => {
  const rows = ['phi threshold=8', 'ring+fixed successors=2'].map((label) => ({ ...first.rows[0]!, label }));
  const scenario = { ...first, id: 'nightly.lossy-link', rows };
  const anchorOf = getAnchorLookup([scenario]);
  expect([anchorOf(scenario), ...rows.map(({ label }) => anchorOf(scenario, label))]).toEqual([
    'nightly.lossy-link',
    'nightly.lossy-link/phi-threshold=8',
    'nightly.lossy-link/ring-fixed-successors=2',
  ]);
});

test('every link of the page leads to one element', async () => {
  const given: Result = { ...SAMPLE_RUN_RESULT, scenarios };
  const report = buildRunReport({ ...given, findings: deriveFindings(given) });
  const page = (await renderReportFiles(report, ['html']))['report.html']!;
  const ids = [...page.matchAll(/ id="([^"]*)"/g)].map(([, id]) => id);
  const links = [...page.matchAll(/ href="#([^"]*)"/g)].map(([, id]) => id);
  expect(new Set(ids).size).toBe(ids.length);
  expect(links.length).toBeGreaterThan(AWKWARD_TEST_NAMES.length);
  for (const link of links) expect(ids).toContain(link);
});
