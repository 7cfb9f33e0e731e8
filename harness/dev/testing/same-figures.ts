/**
 * Checks that all outputs of a run agree: the headline, the table below it, `metrics.csv`, `run()` and
 * thresholds. The tests parse the printed text, so they do not depend on which code computed it.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'csv-parse/sync';
import { expect } from 'vitest';
import { describeFindings } from '../../../reports/findings/index.ts';
import type { Result } from '../../base/result.ts';
import { run } from '../../index.ts';
import { groupScenarios } from '../../judge/scoring/totals/summary.ts';
import { listBuiltInScenarios, loadBuiltInSuites } from '../../run/scenario/find.ts';
import { flatline, SINGLE_JOB_FLAGS } from './cli.ts';
import { createTestFolder } from './projects.ts';

interface PrintedRow {
  readonly name: string;
  readonly mean: string | undefined;
  /** The table of a fit can leave the count out. */
  readonly falsePositives: number | undefined;
}

/**
 * Parses the ranked table. Cells are separated by two spaces, and the last header line names the
 * columns.
 */
function parsePrintedTable(printed: string): PrintedRow[] {
  const lines = printed.split('\n');
  const first = lines.findIndex((line) =>
    /^(configuration|(ranking )?(at )?[\d.]+ m?s) {2}.*\(95% CI\)/.test(line),
  );
  const heads = lines[first]!.trimEnd().split(/ {2,}/);
  const rows: PrintedRow[] = [];
  for (const line of lines.slice(first + 1).filter((text) => !text.startsWith('  -d '))) {
    const cells = line.split(/ {2,}/);
    if (cells.length < 2) break;
    const count = cells[heads.indexOf('count')];
    rows.push({
      name: cells[0]!,
      mean: cells[heads.findIndex((head) => /^(mean )?detection/.test(head))],
      falsePositives: count === undefined ? undefined : Number(count.replaceAll(',', '')),
    });
  }
  return rows;
}

/**
 * Checks the headline's claims about the first configuration that it names against that configuration's rows
 * in the CSV.
 */
function expectHeadlineAgrees(headline: string, rows: readonly CsvRow[]): void {
  const falsePositives = sumFalsePositives(rows);
  if (/without false positives|no false positives?\b/.test(headline))
    expect(falsePositives, headline).toBe(0);
  const [, counted] = / ([\d,]+) false positives? in /.exec(headline) ?? [];
  if (counted !== undefined) expect(Number(counted.replaceAll(',', '')), headline).toBe(falsePositives);
  const [, after] = /\(p50 ([\d.]+ s)/.exec(headline) ?? [];
  if (after !== undefined && rows.length === 1)
    expect(after, headline).toBe(formatAsPrinted(rows[0]!.detection_time_p50_ms));
}

function sumFalsePositives(rows: readonly CsvRow[]): number {
  return rows.reduce((sum, row) => sum + Number(row.false_positives), 0);
}

interface CsvRow {
  readonly candidate: string;
  readonly phase: string;
  readonly interval_ms: string;
  readonly false_positives: string;
  readonly detection_time_p50_ms: string;
  readonly detection_time_mean_ms: string;
}

function formatAsPrinted(text: string): string {
  const ms = Number(text);
  return `${(ms / 1000).toFixed(ms < 9995 ? 2 : ms < 99_950 ? 1 : 0)} s`;
}

const SIMULATED = { simulate: '2m', seed: 7 } as const;

/**
 * Returns whether a selection has a scenario with thousands of nodes. Running every protocol on such a
 * scenario takes minutes.
 */
const hasManyNodes = (selection: string): boolean => /scale|crash-of/.test(selection);

/** Lists the built-in scenarios and suites whose figures can be compared, as arguments of `flatline run`. */
export async function listSelectionsWithFigures(): Promise<string[]> {
  // The scenarios for connections and clusters need a system, and those of `chaos` and `ci` show no figures.
  const { ci, connection, cluster, ...simulatedSuites } = await loadBuiltInSuites();
  const leftOut = ['chaos', ...ci!.scenarios, ...connection!.scenarios, ...cluster!.scenarios];
  const scenarios = await listBuiltInScenarios();
  return [
    ...scenarios.filter((name) => !leftOut.includes(name)),
    ...Object.keys(simulatedSuites).map((name) => `--suite ${name}`),
  ];
}

/** One selection with plain heartbeats, and one with a cluster. */
const SAMPLED_SELECTIONS = ['lossy-link', 'one-crash'];

/** Returns whether only the nightly tests check a selection. */
export function isNightlySelection(selection: string): boolean {
  return !SAMPLED_SELECTIONS.includes(selection);
}

/** @param detectors replace those of the selection */
export async function expectSameFigures(selection: string, detectors?: string[]): Promise<void> {
  const args = selection.split(' ');
  const cwd = createTestFolder();
  const { stdout } = await flatline(
    [
      'run',
      ...args,
      ...(hasManyNodes(selection) ? ['-p', 'swim', 'ring'] : []),
      ...(detectors ? ['-d', ...detectors] : []),
      '--no-config',
      '--reporter',
      'terminal,json,csv',
      ...SINGLE_JOB_FLAGS,
      '--simulate',
      SIMULATED.simulate,
      '--seed',
      String(SIMULATED.seed),
    ],
    { cwd },
  );
  const read = (file: string): string => readFileSync(join(cwd, '.flatline/latest', file), 'utf8');
  const result = JSON.parse(read('result.json')) as Result;
  const table = parsePrintedTable(stdout);
  const sweep = result.findings.find((finding) => finding.kind === 'interval frontier');
  const featuredInterval = sweep && String(sweep.mainInterval);
  const csv = (parse(read('metrics.csv'), { columns: true }) as CsvRow[]).filter(
    ({ phase, interval_ms }) => phase === '' && interval_ms === (featuredInterval ?? interval_ms),
  );
  // A fitted detector has the same name at each interval, but other parameters.
  const featured = groupScenarios(result.scenarios).filter(
    ({ scenarios }) => featuredInterval === undefined || scenarios[0]!.interval === Number(featuredInterval),
  );
  const labels = new Map(
    featured.flatMap(({ configurations }) => configurations.map(({ name, label }) => [name, label])),
  );

  expect(table.length).toBeGreaterThan(0);
  const listCsvRows = (name: string): CsvRow[] =>
    csv.filter(({ candidate }) => candidate === labels.get(name));
  // Only the verbose output always has the counts, and the evidence for the headline.
  const verbose = await flatline(['report', 'latest', '--reporter', 'terminal', '--verbose'], { cwd });
  const fullTable = parsePrintedTable(verbose.stdout);
  for (const line of [...table, ...fullTable]) {
    const { name, mean, falsePositives } = line;
    const own = listCsvRows(name);
    if (falsePositives !== undefined || (fullTable.includes(line) && !result.scenarios[0]!.fit))
      expect(sumFalsePositives(own), name).toBe(falsePositives);
    const [only, another] = own;
    if (!another && only!.detection_time_p50_ms !== '')
      expect(formatAsPrinted(only!.detection_time_mean_ms), name).toBe(mean);
  }

  const headline = verbose.stdout.split('\n\n')[0]!.replaceAll('\n', ' ');
  const { text, brief } = describeFindings(result)[0]!;
  expect(headline).toContain(text);
  const hasChecks = result.scenarios.some(({ checks }) => checks.length > 0);
  expect(stdout.replaceAll('\n', ' ')).toContain(hasChecks ? ' check' : (brief ?? text));
  const first = table
    .filter(({ name }) => headline.toLowerCase().includes(name.toLowerCase()))
    .sort((a, b) => headline.toLowerCase().indexOf(a.name) - headline.toLowerCase().indexOf(b.name))[0];
  if (first) expectHeadlineAgrees(headline, listCsvRows(first.name));

  const scenario = args[0]!;
  if (scenario === '--suite') return;
  const limits = { false_positives: '<= 1', detection_time: 'p(50) < 1s' };
  const protocols = hasManyNodes(selection) ? { patterns: ['swim', 'ring'] } : {};
  const { json } = await run({
    scenario,
    ...(detectors && { detectors }),
    ...protocols,
    ...SIMULATED,
    thresholds: limits,
    jobs: 1,
  });
  for (const { row, condition, measured, why } of json.scenarios[0]!.checks) {
    const own = csv.find(({ candidate }) => candidate === row)!;
    const figure = condition.startsWith('false') ? own.false_positives : own.detection_time_p50_ms;
    const check = `${row}: ${condition}`;
    // A limit is judged on the kind of crash that the table does not show only if that is slower, and says so.
    if (/for (crashes at any moment|the scripted crashes)/.test(why ?? ''))
      expect(measured!.value, check).toBeGreaterThan(Number(figure));
    else expect(String(measured?.value ?? ''), check).toBe(figure);
  }
}
