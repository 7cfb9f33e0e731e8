/** Renders the tables of docs/failovers.md, which show how each system reacted to each fault. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { median } from '../../base/stats/arrays.ts';
import { formatDurationAbbreviated } from '../../base/util/format-time.ts';
import { packageRoot } from '../../base/util/host.ts';
import { systems } from '../../catalogue/systems/index.ts';
import { replaceGeneratedSection } from '../generated-part.ts';
import { formatDefaultClientDowntimeCell, formatEventTimeCell, formatWriteDowntimeCell } from './cells.ts';
import { type MeasuredFailover, readFailoverResults, type SystemFailoverResults } from './data.ts';
import {
  FAILOVER_FAULT_KINDS,
  FAILOVER_SCENARIO_NAME,
  FAILOVER_SYSTEM_NAMES,
  MIN_SAMPLES_PER_FAULT_KIND,
} from './products.ts';

export const FAILOVERS_JSON_PATH: string = join(packageRoot(), 'docs', 'failovers.json');
export const FAILOVERS_PAGE_PATH: string = join(packageRoot(), 'docs', 'failovers.md');

/** Returns the text of docs/failovers.md with tables of the stored results. */
export function renderFailoversPage(): string {
  return insertFailoverTables(
    readFileSync(FAILOVERS_PAGE_PATH, 'utf8'),
    readFailoverResults(FAILOVERS_JSON_PATH),
  );
}

export function insertFailoverTables(page: string, measured: readonly SystemFailoverResults[]): string {
  return replaceGeneratedSection(page, 'npm run failovers', renderFailoverTables(measured));
}

export function renderFailoverTables(measured: readonly SystemFailoverResults[]): string {
  const allSystems = FAILOVER_SYSTEM_NAMES.map(
    (system): SystemFailoverResults =>
      measured.find((results) => results.system === system) ?? {
        system,
        programs: [],
        setup: '',
        trials: [],
      },
  );
  const withTrials = allSystems.filter(({ trials }) => trials.length > 0);
  const withDefaultClient = withTrials.filter((results) => getClient(results)?.usual);
  return [
    '### Write downtime',
    'Measured by a client with a 0.5 s request timeout.',
    renderTable('system', allSystems.filter(getClient), formatSystemName, formatWriteDowntimeCell),
    '### Time until all nodes detected the fault',
    'These systems only track which nodes are in the cluster. They accept no writes, so they have no write downtime.',
    renderTable(
      'system',
      allSystems.filter((results) => !getClient(results)),
      formatSystemName,
      formatDetectedByAllCell,
    ),
    ...(withDefaultClient.length > 0
      ? [
          '### Write downtime with a default client',
          'Measured by a second client that uses the default request timeout of a common client library.',
          renderTable(
            'system and client',
            withDefaultClient,
            formatSystemAndClient,
            formatDefaultClientDowntimeCell,
          ),
        ]
      : []),
    ...(withTrials.length > 0
      ? [
          '### Time to first suspicion',
          'The time until any other node suspected the targeted node.',
          renderTable('system', withTrials, formatSystemName, formatFirstSuspicionCell),
          '### Host load during the measurements',
          renderLoadTable(withTrials),
        ]
      : []),
  ].join('\n\n');
}

/** Renders the results of one system as a table with a row for each kind of fault. */
export function renderSystemFailoverTable(results: SystemFailoverResults): string {
  const client = getClient(results);
  const columns: readonly (readonly [string, Cell])[] = [
    client ? ['write downtime', formatWriteDowntimeCell] : ['detected by all nodes', formatDetectedByAllCell],
    ...(client?.usual
      ? [[`write downtime with ${formatDefaultClient(results)}`, formatDefaultClientDowntimeCell] as const]
      : []),
    ['first suspicion', formatFirstSuspicionCell],
  ];
  return [
    formatRow([formatSystemName(results), ...columns.map(([head]) => head)]),
    formatRow(['---', ...columns.map(() => '---')]),
    ...FAILOVER_FAULT_KINDS.map((kind) =>
      formatRow([
        FAULT_HEADINGS[kind],
        ...columns.map(([, cell]) => cell(listValidFailovers(results, kind))),
      ]),
    ),
    '',
    '```sh',
    `${formatRunCommand(results)}  # measured at a load of ${computeMedianLoad(results)} runnable processes per core`,
    '```',
  ].join('\n');
}

type Cell = (faults: readonly MeasuredFailover[]) => string;

const formatFirstSuspicionCell: Cell = (faults) => formatEventTimeCell(faults, (fault) => fault.noticed);
const formatDetectedByAllCell: Cell = (faults) => formatEventTimeCell(faults, (fault) => fault.knownToAll);
const getClient = ({ system }: SystemFailoverResults) => systems[system]!.run!.client;
const formatRow = (cells: readonly string[]): string => `| ${cells.join(' | ')} |`;

/** Returns the failovers of one kind, except those whose fault struck while a node was still starting. */
function listValidFailovers(
  { trials }: SystemFailoverResults,
  kind: MeasuredFailover['kind'],
): MeasuredFailover[] {
  return trials.flatMap(({ failovers }) =>
    failovers.filter((failover) => failover.kind === kind && !failover.early),
  );
}

const FAULT_HEADINGS: Readonly<Record<(typeof FAILOVER_FAULT_KINDS)[number], string>> = {
  killed: 'crash (SIGKILL)',
  silent: 'host failure',
  isolated: 'partition',
  stopped: 'graceful shutdown (SIGTERM)',
};

function renderTable(
  title: string,
  rowResults: readonly SystemFailoverResults[],
  rowName: (results: SystemFailoverResults) => string,
  cell: Cell,
): string {
  const rows = rowResults.map((results) => [
    rowName(results),
    ...FAILOVER_FAULT_KINDS.map((kind) => cell(listValidFailovers(results, kind))),
  ]);
  return [
    formatRow([title, ...FAILOVER_FAULT_KINDS.map((kind) => FAULT_HEADINGS[kind])]),
    '|---|---|---|---|---|',
    ...rows.map(formatRow),
  ].join('\n');
}

/**
 * Formats a system's name, as in `Patroni 4.1.5 with postgres 17.10`. An unmeasured system has no versions.
 */
function formatSystemName({ system, programs: [main = '', ...others] }: SystemFailoverResults): string {
  const title = systems[system]!.title.replace(/ \(.*\)$/, '');
  const name = [title, ...main.split(' ').slice(1)].join(' ');
  return others.length > 0 ? `${name} with ${others.join(' and ')}` : name;
}

function formatDefaultClient(results: SystemFailoverResults): string {
  const { name, patience } = getClient(results)!.usual!;
  return `${name} (${formatDurationAbbreviated(patience)} timeout)`;
}

const formatSystemAndClient = (results: SystemFailoverResults): string =>
  `${formatSystemName(results)}: ${formatDefaultClient(results)}`;

function formatRunCommand({ system }: SystemFailoverResults): string {
  return `npx flatline run ${FAILOVER_SCENARIO_NAME} --trials ${MIN_SAMPLES_PER_FAULT_KIND} --system ${system}`;
}

/** Returns the median load over a system's trials, in runnable processes per core. */
function computeMedianLoad({ trials }: SystemFailoverResults): number {
  return median(trials.map(({ load }) => load))!;
}

function renderLoadTable(rowResults: readonly SystemFailoverResults[]): string {
  const rows = rowResults.map((results) => [
    formatSystemName(results),
    `\`${results.system}\``,
    String(computeMedianLoad(results)),
  ]);
  return [
    formatRow(['system', '`--system`', 'runnable processes per core (median over trials)']),
    '|---|---|--:|',
    ...rows.map(formatRow),
  ].join('\n');
}
