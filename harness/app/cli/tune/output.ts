/** Runs `flatline tune`, writes its reports, and says with the exit code what to do. */
import { existsSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { ReporterName } from '../../../../reports/index.ts';
import type { Report } from '../../../../reports/model.ts';
import type { Ms } from '../../../base/model.ts';
import type { Reading } from '../../../base/unread.ts';
import { EXIT, type Exit, FlatlineError } from '../../../base/util/errors.ts';
import { writeFiles } from '../../../base/util/files.ts';
import { formatDuration } from '../../../base/util/format-time.ts';
import { readableJson } from '../../../base/util/readable-json.ts';
import type { Decision, HistoryResult } from '../../../judge/tuning/result.ts';
import type { Regions } from '../../../trace/generate/regions/regions.ts';
import type { TuneOptions } from '../../api/tune.ts';
import type { Terminal } from '../terminal.ts';

export interface TuneOutput {
  readonly folder: string;
  readonly json: true | undefined;
  readonly open: true | undefined;
  readonly terminal: Terminal;
  /** Does nothing with `--quiet`. */
  readonly log: (line: string) => void;
}

export async function showCurves(options: TuneOptions, output: TuneOutput): Promise<void> {
  const { tune } = await import('../../api/tune.ts');
  const { curveReport } = await import('../../../../reports/sections/curves.ts');
  await publish(curveReport(await tune(options)), ['json', 'csv', 'html'], output);
}

export async function adviseOn(
  options: TuneOptions & { readonly system: string; readonly targets: readonly string[] },
  output: TuneOutput,
  log?: HistoryResult,
): Promise<void> {
  const { tune } = await import('../../api/tune.ts');
  const { adviceReport } = await import('../../../../reports/sections/advice.ts');
  const { systemAsWritten } = await import('../../../catalogue/systems/model/parse-spec.ts');
  const { system } = await systemAsWritten(options.system, process.cwd());
  const result = { ...(await tune(options)), ...(log && { log }) };
  await publish(adviceReport(result, system), ['json', 'html'], output);
  output.terminal.exitCode = exitCodeOf(result.decision, true);
}

/** The regions of `--network`, which are for an answer without a recording. */
export async function regionsOf(
  written: string | undefined,
  { recording, hasSystem }: { readonly recording: string | undefined; readonly hasSystem: boolean },
): Promise<Regions | undefined> {
  if (written === undefined) return undefined;
  const where = 'flag --network';
  if (recording !== undefined)
    throw new FlatlineError(
      'conflicting-options',
      `--network cannot be combined with the trace ${recording}`,
      {
        where,
        fix: `remove --network to evaluate the trace, or remove ${recording} to evaluate the regions`,
      },
    );
  if (!hasSystem)
    throw new FlatlineError('missing-value', '--network needs a system to evaluate', {
      where,
      fix: 'add a system, such as --system etcd, or pass its settings file with --settings',
    });
  return (await import('../../../trace/generate/regions/regions.ts')).readRegions(written);
}

interface Question {
  readonly system: string;
  readonly settings?: string | undefined;
  readonly reading: Reading;
}

/** Without a recording. */
export async function showAnswer(
  { system: written, settings, reading }: Question,
  output: TuneOutput,
  regions?: Regions,
): Promise<void> {
  const { systemToday } = await import('../../../catalogue/systems/settings/current.ts');
  const { answerBetween } = await import('../../../judge/tuning/between-regions.ts');
  const { answerFor } = await import('../../../judge/tuning/answer.ts');
  const { answerReport } = await import('../../../../reports/sections/first-answer.ts');
  const { name, system, values, today, settingsFile } = await systemToday(written, settings, { reading });
  const { checkSilence } = await import('../../../catalogue/systems/settings/check.ts');
  const { writeValue } = await import('../../../catalogue/systems/settings/value.ts');
  const lines = [...new Set(Object.values(settingsFile?.lines ?? {}).flat())];
  const places = lines.map((line) => `${settingsFile!.path}:${line}`).join(', ');
  checkSilence(system, today, places || (settings ?? 'flag --system'));
  const given = Object.entries(values).map(
    ([own, value]) => `${own}=${writeValue(system.settings[own]!, value)}`,
  );
  const asked = given.length > 0 ? `${name}:${given.join(',')}` : name;
  const answer = regions ? answerBetween(asked, system, today, regions) : answerFor(asked, system, today);
  await publish(
    answerReport({ ...answer, ...(settingsFile && { settingsFile }) }, system),
    ['json', 'html'],
    output,
  );
  output.terminal.exitCode = EXIT.inconclusive;
}

export async function showHistory(result: HistoryResult, written: string, output: TuneOutput): Promise<void> {
  const { historyReport } = await import('../../../../reports/sections/system-log.ts');
  const { systemAsWritten } = await import('../../../catalogue/systems/model/parse-spec.ts');
  const { system } = await systemAsWritten(written, process.cwd());
  await publish(historyReport(result, system), ['json', 'html'], output);
  output.terminal.exitCode = EXIT.inconclusive;
}

export async function recommend(
  options: TuneOptions & { readonly targets: readonly string[] },
  output: TuneOutput,
): Promise<void> {
  const { tune } = await import('../../api/tune.ts');
  const { recommendationReport } = await import('../../../../reports/sections/recommendation.ts');
  const result = await tune(options);
  await publish(recommendationReport(result), ['json', 'html'], output);
  const hadSetting = result.rows.some(({ today }) => today);
  output.terminal.exitCode = exitCodeOf(result.decision, hadSetting);
}

export function exitCodeOf(decision: Decision, hadSetting: boolean): Exit {
  const codes = {
    keep: EXIT.ok,
    change: hadSetting ? EXIT.failed : EXIT.ok,
    'too little data': EXIT.inconclusive,
    'no setting': EXIT.invalid,
  };
  return codes[decision];
}

/** Writes the reports and prints the result. */
export async function publish(
  report: Report,
  formats: readonly ReporterName[],
  { folder, json, open, terminal, log }: TuneOutput,
): Promise<void> {
  const { showFiles, warnOfUnwritten, writeReports } = await import('../output.ts');
  const { svg } = await import('../../../../reports/index.ts');
  removeReports(folder);
  const saved = await writeReports(report, [...formats, svg, 'terminal'], folder, terminal, json);
  if (json) terminal.print(JSON.stringify(report.result));
  showFiles(saved.paths, open, terminal, log);
  warnOfUnwritten(saved, terminal);
}

/** Saves a result that has no report, and returns its path. */
export function saveJson(result: unknown, folder: string): string {
  removeReports(folder);
  return writeFiles(folder, { 'tune.json': `${readableJson(result)}\n` })[0]!;
}

/** Reports of an earlier call may have other files, such as tune.csv. */
function removeReports(folder: string): void {
  if (!existsSync(folder)) return;
  for (const name of readdirSync(folder)) {
    if (!/^tune(-\d+)?\.(html|svg|csv|json)$/.test(name)) continue;
    try {
      rmSync(join(folder, name));
    } catch {
      // then no new one can be written either, which is said
    }
  }
}

const PROGRESS_INTERVAL: Ms = 1000;

export function progressLines(log: (line: string) => void): NonNullable<TuneOptions['onProgress']> {
  const start = performance.now();
  let last = start;
  return (step, done, all, cached) => {
    const now = performance.now();
    if (now - last < PROGRESS_INTERVAL && (done < all || all === 1)) return;
    last = now;
    const reused = cached > 0 ? `, ${cached} from the cache` : '';
    log(`${step}: ${done} of ${all} curves and replays${reused} (${formatDuration(now - start)})`);
  };
}
