/**
 * `flatline outage`: injects a fault into a running cluster with the user's own command, and measures the
 * write downtime.
 */
import { join } from 'node:path';
import { Command, Option } from '@commander-js/extra-typings';
import type { Reporter } from '../../../reports/define.ts';
import type { Ms } from '../../base/model/cluster.ts';
import type { InconclusivePolicy } from '../../base/result/checks.ts';
import { EXIT_CODES, type ExitCode, FlatlineError } from '../../base/util/errors.ts';
import { formatDateIso, formatMeasuredSeconds } from '../../base/util/format-time.ts';
import { pluralize } from '../../base/util/text.ts';
import { parseDuration } from '../../base/util/units.ts';
import type { OutageComparison } from '../../operations/outage/judge/comparison.ts';
import type { OutageResult } from '../../operations/outage/judge/result.ts';
import type { OutageTryResult } from '../../operations/outage/judge/tries.ts';
import type { OutageMeasurementOutcome } from '../api/outage.ts';
import { DEFAULT_INCONCLUSIVE_POLICY, inconclusivePolicySchema } from '../config/run-options.ts';
import {
  IGNORE_UNREAD_FLAG_HELP,
  OPEN_FLAG_HELP,
  parseDurationFlag,
  parseRegExpFlag,
  USE_DEFAULTS_FLAG_HELP,
  wholeNumberParser,
} from './options.ts';
import { runInterruptibly, type Terminal } from './terminal.ts';

const HELP = `
flatline injects no faults of its own: it only runs the commands that you pass.

--write accepts
  a command    'psql -h db -c "insert into t values ({n})"'
  an address   'POST https://shop.example/orders', redis://:password@db:6379,
               'postgres://me:password@db1,db2/shop?sslmode=verify-full'
  a system     redis-sentinel://host1,host2,host3, etcd://…, mongodb://…

{n} is replaced with a unique number for each write. Store it as a bigint, because it can overflow a signed
32-bit integer. With an address such as redis-sentinel://, flatline finds the current leader as a real client does.

Alternatively, --client starts a long-running program that reads one number per line from standard input and stores each number in the cluster. The program prints the
number once the write is stored. If the write fails, it prints the number and an error message.

Examples
  Delete a pod ten times, and fail if writes ever stop for more than 10 s:
    flatline outage --write "redis-cli -h my-redis incr n" \\
      --break "kubectl delete pod redis-0" --times 10 --max 10s

  Split the downtime into detection and failover:
    flatline outage --write … --break … --system redis-sentinel \\
      --log "kubectl logs -f sentinel-1 --since=1s"

  Revert the fault after each trial, and compare two configurations:
    flatline outage --write … --break "docker pause db1" \\
      --heal "docker unpause db1" \\
      --before "./set-timeout 5s" --before "./set-timeout 2s"

With --max or --threshold, the measurement also fails if the cluster does not recover. It fails too if the cluster loses a write that
was acknowledged more than 1 s before the fault. To allow a fixed number of lost writes instead, set --max-lost.

Exit codes
  0   the measurement finished, and no check failed
  1   a check failed (--max, --threshold, --max-lost), or the result is worse than the measurement given to --compare
  2   a check is inconclusive. Typical causes are too few trials, or a --break command that did not affect writes (use --max 0 if you expect that)
  3   the cluster was unhealthy, so no further faults were injected
  69  a command failed, or the measurement could not be saved. The trials so far are still printed`;

export function outageCommand(terminal: Terminal) {
  return new Command('outage')
    .addOption(
      new Option(
        '--write <what>',
        'how to perform one write: a command to run, or an address to write to (see the examples below)',
      ).conflicts('client'),
    )
    .option('--client <command>', 'long-running program that performs the writes; an alternative to --write')
    .requiredOption('--break <command>', 'command that injects the fault')
    .option(
      '--heal <command>',
      'command that reverts the fault; runs after each trial, after Ctrl-C, and if flatline is killed',
    )
    .option(
      '--ready <command>',
      'command that exits 0 when the cluster is healthy (default: the cluster counts as healthy when writes succeed)',
    )
    .option(
      '--before <command>',
      'command to run before each trial, for example to set a timeout. If you repeat the flag, flatline runs and reports a separate set of trials for each command',
      appendFlagValue,
    )
    .option(
      '--read <command>',
      'command that prints the unique number of every write that the cluster has stored, so that flatline can find lost writes. flatline substitutes this number for {n} in --write',
    )
    .option(
      '--ok <pattern>',
      "regular expression that a write command's output must match to count as a success. For HTTP writes, a redirect also counts as a success if its status matches the expression, such as '^302'",
      parseRegExpFlag,
    )
    .option('--times <number>', 'number of trials per configuration', wholeNumberParser(1), 5)
    .option(
      '--max <time>',
      'fail if write downtime exceeds this duration in any trial, such as 10s; 0 declares that you expect no downtime',
      (text) => (text === '0' || parseDuration(text) === 0 ? 0 : parseDurationFlag(text)),
    )
    .option(
      '--threshold <limit>',
      'limit on a statistic of write downtime across trials; for example, "p(50) < 10s" limits the median',
    )
    .option(
      '--max-lost <number>',
      'fail if the cluster loses more than this many acknowledged writes in all trials together. Even writes acknowledged just before the fault count',
      wholeNumberParser(0),
    )
    .addOption(
      new Option(
        '--inconclusive <policy>',
        'how to treat a check that the data cannot decide; with fail, the command exits 2 (default: fail)',
      ).choices(inconclusivePolicySchema.options),
    )
    .option(
      '--patience <time>',
      'how long to wait for one write before it counts as failed (default: 5s with --write). A --client program usually has its own timeouts, so by default flatline waits as long as --limit for it',
      parseDurationFlag,
    )
    .option(
      '--pace <time>',
      'interval between writes (default: 100ms for a command or PostgreSQL, otherwise 20ms; longer for a Redis Cluster with over five shards)',
      parseDurationFlag,
    )
    .option(
      '--calm <time>',
      'end a trial once writes have succeeded for this long (default: 5s)',
      parseDurationFlag,
    )
    .option(
      '--limit <time>',
      'how long to wait for the cluster to recover (default: 2m). If --max or --threshold allows a longer downtime, flatline waits at least that long',
      parseDurationFlag,
    )
    .option(
      '--system <name>',
      'the system that the cluster runs, such as redis-sentinel:down-after-milliseconds=5000; tells flatline how to parse the output of --log',
    )
    .option('--settings <file>', 'settings file of the system named by --system')
    .option('--ignore-unread', IGNORE_UNREAD_FLAG_HELP)
    .option('--use-defaults', USE_DEFAULTS_FLAG_HELP)
    .option(
      '--log <command>',
      'command that streams a log of the cluster; flatline uses the log to split the downtime into detection and failover (repeatable)',
      appendFlagValue,
    )
    .option(
      '--compare <dir>',
      'compare with an earlier measurement, such as .flatline/outage/2026-12-01T080000',
    )
    .option('--seed <number>', 'seed for the timing of faults', wholeNumberParser(0), 42)
    .option('-o, --out <dir>', 'output directory (default: .flatline/outage/<time>)')
    .option('--open', OPEN_FLAG_HELP)
    .option('--json', 'print the result as JSON')
    .addHelpText('after', HELP)
    .action(
      async ({
        log: logs = [],
        before = [],
        out,
        open,
        json,
        threshold,
        compare,
        inconclusive,
        ...flags
      }) => {
        const { write, client, times, system, settings } = flags;
        if (write === undefined && client === undefined)
          throw new FlatlineError('missing-value', 'outage needs --write or --client', {
            where: 'flags --write, --client',
            fix: 'add a command or address that performs one write, such as --write "redis-cli -h my-redis incr n"',
          });
        if (settings !== undefined && system === undefined)
          throw new FlatlineError('missing-value', '--settings needs --system', {
            where: 'flag --settings',
            fix: 'add --system, such as --system redis-sentinel',
          });
        const limit = threshold === undefined ? undefined : await parseDowntimeThreshold(threshold);
        const { measureOutages } = await import('../api/outage.ts');
        const earlier = compare === undefined ? undefined : await readEarlierResult(compare);
        const date = new Date(Date.now());
        const folder = out ?? join('.flatline', 'outage', formatDateIso(date).replaceAll(':', ''));
        const count = times * Math.max(1, before.length);
        const stopping =
          flags.heal === undefined
            ? 'stopping; without --heal, an injected fault stays in place'
            : 'stopping after the cluster is healed';
        await runInterruptibly(terminal, stopping, async (stop) => {
          const measured = await measureOutages({
            ...flags,
            before,
            logs,
            folder,
            stop,
            date,
            env: terminal.env,
            uniqueFolder: out === undefined,
            // A --client program usually has its own timeouts, so by default flatline waits as long as
            // --limit for a write.
            patience:
              flags.patience ?? (client === undefined ? 5000 : (flags.limit ?? DEFAULT_RECOVERY_LIMIT_MS)),
            calm: flags.calm ?? 5000,
            limit: flags.limit ?? DEFAULT_RECOVERY_LIMIT_MS,
            ...(limit && { threshold: limit }),
            say: terminal.log,
            tried: ({ settings: tried }) => {
              const done = tried.flatMap(({ tries }) => tries).length;
              const last = tried[(done - 1) % tried.length]!.tries.at(-1)!;
              terminal.log(`  trial ${done} of ${count}: ${summarizeTry(last)}`);
            },
          });
          const { result, failure } = measured;
          const comparison = earlier && (await compareWith(earlier, result));
          await publishOutageResult(measured, { comparison, open, json }, terminal);
          const verdict = outageExitCode(result, comparison, inconclusive ?? DEFAULT_INCONCLUSIVE_POLICY);
          if (failure) {
            const exit = terminal.fail(failure);
            // If the cluster failed a check and then stayed unhealthy, the measurement counts as failed, not
            // as invalid.
            terminal.exitCode = exit === EXIT_CODES.invalid && verdict === EXIT_CODES.failed ? verdict : exit;
          } else terminal.exitCode = stop.aborted ? EXIT_CODES.interrupted : verdict;
        });
      },
    );
}

/**
 * How long to wait for the cluster to recover, unless `--limit` is set. The value is a judgement call: a
 * shorter wait reports slow failovers as unrecovered, and a longer wait prolongs the measurement of a cluster
 * that never recovers.
 */
const DEFAULT_RECOVERY_LIMIT_MS: Ms = 120_000;

function summarizeTry({ failed, isLonger, unrecovered, lost }: OutageTryResult): string {
  const parts = [
    `write downtime ${isLonger ? 'over ' : ''}${formatMeasuredSeconds(failed, { decimals: 2 })}`,
  ];
  if (unrecovered) parts.push('not recovered');
  if (lost?.total) parts.push(`${pluralize(lost.total, 'acknowledged write')} missing`);
  return parts.join(', ');
}

interface OutageOutputOptions {
  readonly comparison: OutageComparison | undefined;
  readonly open: true | undefined;
  readonly json: true | undefined;
}

async function publishOutageResult(
  { result, folder, failure }: OutageMeasurementOutcome,
  { comparison, open, json }: OutageOutputOptions,
  terminal: Terminal,
): Promise<void> {
  const { buildOutageReport } = await import('../../operations/outage/reports/report.ts');
  const { renderMarkdownReport } = await import('../../../reports/markdown.ts');
  const { printReportPaths, warnIfReportUnwritten, writeReports } = await import('./output.ts');
  const resultWithComparison = comparison
    ? { ...result, comparisons: [comparison, ...result.comparisons] }
    : result;
  // This reporter writes the job summary of GitHub Actions.
  const summary: Reporter = { render: (report) => ({ summary: renderMarkdownReport(report) }) };
  const formats = [
    'json',
    'html',
    'markdown',
    'terminal',
    ...(terminal.env['GITHUB_ACTIONS'] ? [summary] : []),
  ];
  const { paths, unwritten } = await writeReports(
    buildOutageReport(resultWithComparison),
    formats,
    folder,
    terminal,
    json,
  );
  if (json) terminal.print(JSON.stringify(resultWithComparison));
  printReportPaths(
    paths.filter((path) => path.endsWith('.html')),
    open,
    terminal,
  );
  // A full disk that also ended the measurement is reported once, as the error.
  if (unwritten?.code !== failure?.code) warnIfReportUnwritten({ unwritten }, terminal);
}

async function compareWith(earlier: OutageResult, now: OutageResult): Promise<OutageComparison> {
  const { compareOutageMeasurements } = await import('../../operations/outage/judge/comparison.ts');
  return compareOutageMeasurements(['before', earlier.settings[0]!], ['now', now.settings[0]!]);
}

async function readEarlierResult(named: string): Promise<OutageResult> {
  const { readOutageMeasurement } = await import('../../operations/outage/judge/read.ts');
  const stored = readOutageMeasurement(named);
  if (stored?.result.settings.some(({ tries }) => tries.length > 0)) return stored.result;
  throw new FlatlineError('file-not-found', 'no completed flatline outage trial was found at this path', {
    where: `flag --compare ${named}`,
    fix: 'pass the directory of an earlier measurement, such as .flatline/outage/2026-12-01T080000',
  });
}

function appendFlagValue(value: string, previous: readonly string[] = []): string[] {
  return [...previous, value];
}

const DOWNTIME_METRIC = 'write_downtime';
/** Matches a limit that begins with a metric: a name that has an underscore or is followed by a colon. */
const METRIC_PREFIX = /^\s*(?<metric>[a-z]+_\w+|\w+(?=\s*:))\s*:?\s*(?<expression>.*)$/s;

async function parseDowntimeThreshold(text: string) {
  const { isLimitParseError, parseLimitExpression } = await import(
    '../../judge/scoring/checks/limit-expression.ts'
  );
  const { thresholdMetrics } = await import('../../judge/scoring/totals/metrics.ts');
  const where = 'flag --threshold';
  const { metric = DOWNTIME_METRIC, expression = text } = METRIC_PREFIX.exec(text)?.groups ?? {};
  if (metric !== DOWNTIME_METRIC) {
    const fix =
      metric === 'writes_lost'
        ? 'limit lost writes with --max-lost, such as --max-lost 0'
        : 'omit the name, as in --threshold "p(50) < 10s"';
    const message = `--threshold limits only ${DOWNTIME_METRIC}, not ${metric}`;
    throw new FlatlineError('invalid-value', message, { where, fix });
  }
  const limit = parseLimitExpression(expression, metric, thresholdMetrics[metric]!);
  if (isLimitParseError(limit))
    throw new FlatlineError('invalid-value', limit.message, { where, fix: limit.fix });
  // The JSON identifies the check by this text, which the manual shows. Reports show write_downtime.
  return { text: `write_outage ${expression}`, limit };
}

function outageExitCode(
  result: OutageResult,
  comparison: OutageComparison | undefined,
  inconclusive: InconclusivePolicy,
): ExitCode {
  const verdicts = result.checks.map(({ verdict }) => verdict);
  if (verdicts.includes('fail') || comparison?.regressions.length) return EXIT_CODES.failed;
  return verdicts.includes('inconclusive') && inconclusive === 'fail'
    ? EXIT_CODES.inconclusive
    : EXIT_CODES.ok;
}
