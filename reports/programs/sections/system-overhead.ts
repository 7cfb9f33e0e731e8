/** The table of the traffic, CPU time and memory that were measured on real systems. */
import { isConnectionRun } from '../../../harness/base/result/subject.ts';
import type { ConfigurationSummary } from '../../../harness/judge/scoring/totals/summary.ts';
import { buildTable, defineNumberColumn, defineTextColumn, type TableBlock } from '../../model.ts';
import { formatByteRate, formatRoundedNumber } from '../../wording/quantities.ts';

const SCOPE_NOTE = 'Overhead covers everything that a node does, not only heartbeats.';
const CLIENT_NOTE = 'It includes handling the writes of flatline’s client.';

const NOT_MEASURED = 'not measured';

/**
 * Returns no table unless the processes of a configuration, or the traffic of a connection system, were
 * measured.
 */
export function buildSystemOverheadTable(configurations: readonly ConfigurationSummary[]): TableBlock[] {
  const measured = configurations.filter(
    ({ processes, traffic, rows }) =>
      processes || (traffic && rows.some(({ scenario }) => isConnectionRun(scenario))),
  );
  if (measured.length === 0) return [];
  const hasClient = measured.some(({ rows }) =>
    rows.some(({ row }) => row.figures.writes || typeof row.metrics['writes_lost']?.value === 'number'),
  );
  // A table leaves out a column without values.
  const missing = measured.some(({ processes }) => processes) ? NOT_MEASURED : '';
  const table = buildTable<ConfigurationSummary>(
    measured,
    [
      defineTextColumn('overhead per node', ({ name }) => name),
      defineNumberColumn('on the wire', ({ traffic }) => (traffic ? formatByteRate(traffic.wireBytes) : '–')),
      defineNumberColumn('payload', ({ traffic }) => (traffic ? formatByteRate(traffic.bytes) : '–')),
      defineNumberColumn('msg/s', ({ traffic }) => (traffic ? formatRoundedNumber(traffic.messages) : '–')),
      defineNumberColumn(
        'CPU',
        ({ processes }) => (processes ? `${formatRoundedNumber(100 * processes.cpuShare)}%` : missing),
        'Mean CPU utilization of a node, as a share of one core.',
      ),
      defineNumberColumn(
        'peak memory',
        ({ processes }) => (processes ? `${formatRoundedNumber(processes.megabytes)} MB` : missing),
        'Peak resident memory of any node.',
      ),
    ],
    { notes: [hasClient ? `${SCOPE_NOTE} ${CLIENT_NOTE}` : SCOPE_NOTE], settingOf: ({ label }) => label },
  );
  return [table];
}
