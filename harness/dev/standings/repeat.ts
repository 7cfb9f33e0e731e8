/**
 * Test helpers that run the commands shown on the standings page, and check that they reproduce the stored
 * results.
 */
import { rmSync } from 'node:fs';
import { expect } from 'vitest';
import type { CurveResult } from '../../judge/tuning/result.ts';
import { flatline, readLatestResult } from '../testing/cli.ts';
import { splitShellArguments } from '../testing/guides.ts';
import { createTestFolder } from '../testing/projects.ts';
import {
  type CandidateNetworkResult,
  formatReproductionCommands,
  formatSuiteRunCommand,
  type Standings,
  type SuiteConfigurationResult,
} from './data.ts';
import { toSuiteScenarioResult } from './suite.ts';

/**
 * Asserts that the commands that the standings page shows for one configuration reproduce its stored values.
 * @param i the index of the configuration in `measured.points`
 */
export async function expectPointReproduces(
  data: Standings,
  measured: CandidateNetworkResult,
  i: number,
): Promise<void> {
  const point = measured.points[i]!;
  const cwd = createTestFolder();
  const [generate, tune] = formatReproductionCommands(data, measured, point).map((command) =>
    splitShellArguments(command).slice(2),
  );
  expect((await flatline(generate!, { cwd })).exitCode).toBe(0);
  const { stdout, stderr } = await flatline([...tune!, '--json', '--no-cache', '-j', '1'], { cwd });
  expect(stdout, stderr).toMatch(/^\{/);
  const [{ curves }] = (JSON.parse(stdout) as CurveResult).traces as [CurveResult['traces'][number]];
  const { detection, falsePositives, rate } = curves[0]!.points[0]!;
  const [settings, p50, p99, count, perDay] = point;
  const name = `${measured.network} ${measured.candidate} ${settings}`;
  expect([name, Number(falsePositives.toFixed(1))]).toEqual([name, count]);
  expect(Number(((rate.value ?? 0) * 24).toPrecision(3)), name).toBe(perDay);
  // Detection time quantiles are interpolated, and the interpolation depends on which other configurations
  // are in the run. Allow a small difference for that.
  for (const [actual, stored] of [
    [detection.p50 ?? 0, p50 ?? 0],
    [detection.p99 ?? 0, p99 ?? 0],
  ] as const)
    expect(Math.abs(actual - stored), name).toBeLessThanOrEqual(1 + 0.005 * stored);
  rmSync(cwd, { recursive: true });
}

/** Asserts that the command for a row of the standard suite reproduces the row's stored cells. */
export async function expectSuiteRowReproduces({ spec, cells }: SuiteConfigurationResult): Promise<void> {
  const cwd = createTestFolder();
  const { stderr } = await flatline(
    [...splitShellArguments(formatSuiteRunCommand(spec)).slice(2), '--out', 'out', '--reporter', 'json'],
    { cwd },
  );
  expect(stderr).not.toMatch(/^error/m);
  expect(readLatestResult(cwd).scenarios.map(({ rows }) => toSuiteScenarioResult(rows[0]!))).toEqual(cells);
  rmSync(cwd, { recursive: true });
}
