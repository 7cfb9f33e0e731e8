import { basename, resolve } from 'node:path';
import { Command, Option } from '@commander-js/extra-typings';
import { FlatlineError } from '../../../base/util/errors.ts';
import { escapeForTerminal, escapeToSingleLine } from '../../../base/util/escape.ts';
import { listHeartbeatCaveats } from '../../../trace/caveats.ts';
import { formatDamageNotes } from '../../../trace/damage.ts';
import { anonymizeTrace } from '../../../trace/export/anonymous.ts';
import {
  type ExportFormatName,
  exportFormats,
  exportTrace,
  filterTraceToLink,
  filterTraceToTrial,
} from '../../../trace/export/index.ts';
import { openTrace, resolveTracePaths } from '../../../trace/find.ts';
import { listHeartbeatTrials } from '../../../trace/model-heartbeats.ts';
import { countHeartbeats } from '../../../trace/trace.ts';
import {
  CONFIG_FLAG_HELP,
  loadConfigFromFlag,
  NO_CONFIG_FLAG_HELP,
  resolveRunsFolder,
  wholeNumberParser,
} from '../options.ts';
import { runInterruptibly, type Terminal } from '../terminal.ts';

const FORMAT_NAMES = Object.keys(exportFormats) as ExportFormatName[];
const OTHER_FORMAT_ENDING = /\.(?:tsv|txt|xlsx?|jsonl?|ndjson|np[yz]|pq|arrow|feather|(?:csv|tsv)\.\w+)$/;

const HELP = `
Formats:
${FORMAT_NAMES.map((name) => `  ${name.padEnd(8)} ${exportFormats[name].description}`).join('\n')}

In csv, parquet and npy, times are in milliseconds since the start of the trial. If a sender
restarted, an extra column named incarnation separates its heartbeats before and after each restart. If there are several trials, a trial column is added.

To share a trace without names, run:
  flatline trace export prod.fltrace --anonymous
The copy keeps the times, losses, pauses, crashes and the licence. It omits the date, annotations (marks), the note on where the trace came from, and all names.`;

export function exportCommand(terminal: Terminal) {
  return new Command('export')
    .description('Export a trace for sharing, or as a table for other tools')
    .argument('<trace>', 'trace file, run id or "latest"')
    .addOption(
      new Option(
        '--to <format>',
        'output format (default: from the ending of --out, or else fltrace)',
      ).choices(FORMAT_NAMES),
    )
    .option('-o, --out <path>', 'output path (default: named after the trace, in the current directory)')
    .option('--link <from-to>', 'export only this link, such as n1-observer (default: all)')
    .option('--trial <number>', 'export only this trial of a scenario (default: all)', wholeNumberParser(1))
    .option('--anonymous', 'rename nodes to node-1, node-2 …, and remove all other names')
    .option('--force', 'replace existing files')
    .option('--config <file>', CONFIG_FLAG_HELP)
    .option('--no-config', NO_CONFIG_FLAG_HELP)
    .option('--json', 'print a summary as JSON')
    .addHelpText('after', HELP)
    .action(async (named, options) => {
      const { out, link, trial, anonymous: isAnonymous, force = false, config, json } = options;
      const to = options.to ?? inferFormat(out);
      const source = requireSingleTrace(
        named,
        resolveTracePaths(named, resolveRunsFolder(await loadConfigFromFlag(config))),
      );
      const whole = openTrace(source);
      // Only flatline's own format can hold the trials of a real system, which have no heartbeats.
      const all = to === 'fltrace' && !isAnonymous ? whole : { ...whole, trials: listHeartbeatTrials(whole) };
      const trialTrace = trial === undefined ? all : filterTraceToTrial(all, trial);
      const part = link === undefined ? trialTrace : filterTraceToLink(trialTrace, link);
      const trace = isAnonymous ? anonymizeTrace(part, whole) : part;
      const format = exportFormats[to];
      const name = basename(source).replace(/\.fltrace(\.part)?$/, '');
      const path =
        out ?? `${isAnonymous ? 'anonymous' : to === 'fltrace' ? `${name}-copy` : name}${format.ending}`;
      if (resolve(path) === resolve(source))
        throw new FlatlineError('invalid-value', 'the export would overwrite the original trace', {
          where: 'flag --out',
          fix: 'choose another path',
        });
      if (trace.unfinished) terminal.log('this trace is unfinished, so only the completed part is exported');
      formatDamageNotes(whole.damaged).forEach(terminal.log);
      const caveats = listHeartbeatCaveats(whole);
      caveats.forEach(terminal.log);
      if (to !== 'fltrace' && trace.about.sendTimes === 'unknown')
        terminal.log('send times are unknown, so sent_ms contains the arrival time');
      await runInterruptibly(terminal, 'stopping; nothing is saved', (stop) =>
        exportTrace(trace, format, path, { force, stop }),
      );
      const { heard, lost } = countHeartbeats(trace);
      const summary = json
        ? JSON.stringify({ path, format: to, heard, lost, ...(caveats.length > 0 && { caveats }) })
        : escapeForTerminal(`wrote ${escapeToSingleLine(path)}: ${heard} heartbeats received, ${lost} lost`);
      terminal.print(summary);
    });
}

/** Returns the format that the ending of a path names. Throws for the ending of a table that flatline cannot write. */
function inferFormat(path = ''): ExportFormatName {
  const name = basename(path).toLowerCase();
  const named = FORMAT_NAMES.find((format) => name.endsWith(exportFormats[format].ending));
  if (named) return named;
  if (!OTHER_FORMAT_ENDING.test(name)) return 'fltrace';
  throw new FlatlineError(
    'missing-value',
    `no format has the ending of ${escapeToSingleLine(basename(path))}`,
    {
      where: 'flag --out',
      fix: `choose a format with --to (${FORMAT_NAMES.join(', ')})`,
    },
  );
}

function requireSingleTrace(named: string, paths: readonly string[]): string {
  const [first] = paths;
  if (first !== undefined && paths.length === 1) return first;
  throw new FlatlineError('invalid-value', `${named} has ${paths.length} traces`, {
    where: paths.slice(0, 12).join('\n      '),
    fix: 'pass one of these traces',
  });
}
