/** Renders the tables of docs/failovers.md, which show how each system reacted to each fault. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { findMax, median, sumBy } from '../../base/stats/arrays.ts';
import { formatDurationSpaced, formatMeasuredSeconds } from '../../base/util/format-time.ts';
import { packageRoot } from '../../base/util/host.ts';
import { systems } from '../../catalogue/systems/index.ts';
import { selectClientWithTimeout, selectFirstClient } from '../../judge/scoring/programs/failovers.ts';
import { replaceGeneratedSection } from '../generated-part.ts';
import { formatEventTimeCell, formatSingleClientCell, formatWriteDowntimeCell } from './cells.ts';
import {
  type FailoverWithLoss,
  isCountedFailover,
  listCountedFailovers,
  readFailoverResults,
  type SystemFailoverResults,
} from './data.ts';
import {
  FAILOVER_FAULT_KINDS,
  FAILOVER_PACE_MS,
  FAILOVER_SCENARIO_NAME,
  FAILOVER_SYSTEM_NAMES,
  type FailoverFaultKind,
  MAX_CONCURRENT_SYSTEMS,
  MAX_LOAD_PER_CORE,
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
  const all = FAILOVER_SYSTEM_NAMES.map(
    (system): SystemFailoverResults =>
      measured.find((results) => results.system === system) ?? {
        system,
        programs: [],
        setup: '',
        trials: [],
      },
  );
  const stores = all.filter(getClient);
  const others = all.filter((results) => !getClient(results));
  const mongodb = all.find(({ system }) => system === 'mongodb')!;
  return [
    `**Every trial ran at a load below ${MAX_LOAD_PER_CORE} per core, with at most ${MAX_CONCURRENT_SYSTEMS} systems on the host.** The load is the 1-minute load average divided by the number of cores, and is read every second from the time the cluster is ready. A trial that reached the limit was discarded and repeated. *Peak load* is the highest load in any trial of the row.`,
    '### Write downtime',
    'The longest time after the fault in which no client got an acknowledgement (`write_downtime`). It starts with the fault, unless the old leader keeps acknowledging writes, as it can in a partition.',
    renderTable(
      'system',
      stores.map((results) => ({ name: formatStoreName(results), results, cell: formatWriteDowntimeCell })),
    ),
    '### Time until all nodes detected the fault',
    'These systems only track which nodes are in the cluster. They accept no writes, so they have no write downtime.',
    renderTable(
      'system',
      others.map((results) => ({ name: formatSystemName(results), results, cell: formatDetectedByAllCell })),
    ),
    '### Downtime of a single client',
    'The time until one client could write again, by its request timeout. The rows with 0.5 s are the metric `write_outage`. All clients are flatline’s own. A client library with the same timeout can be faster or slower, because it finds the new leader in its own way.',
    renderTable(
      'system and client',
      stores.flatMap((results) =>
        listClientCells(results).map(({ name, cell }) => ({
          name: `${formatStoreName(results)}: ${name}`,
          results,
          cell,
        })),
      ),
    ),
    '### Election and first write in MongoDB',
    'MongoDB can elect a primary long before it acknowledges a majority write. All times count from the fault.',
    renderTable(formatStoreName(mongodb), [
      { name: 'new primary elected', results: mongodb, cell: formatNewLeaderCell },
      { name: 'first write acknowledged', results: mongodb, cell: formatWriteDowntimeCell },
      {
        name: 'first write of the client with the 0.5 s timeout',
        results: mongodb,
        cell: formatFirstClientCell,
      },
    ]),
    '### Time to first suspicion',
    'The time until any other node suspected the targeted node. The rows of Serf and NATS need [an explanation](#how-to-read-the-results).',
    renderTable(
      'system',
      all.map((results) => ({
        name: `${formatSystemName(results)}${formatSuspicionNote(results)}`,
        results,
        cell: formatFirstSuspicionCell,
      })),
    ),
    '### Faults and trials',
    'How long each fault lasted (median), how many faults were left out of all tables, and how many acknowledged writes of the client with the 0.5 s timeout were lost in all trials.',
    renderTrialsTable(all),
  ].join('\n\n');
}

/** Renders the results of one system as a table with a row for each kind of fault. */
export function renderSystemFailoverTable(results: SystemFailoverResults): string {
  const columns: readonly NamedCell[] = [
    getClient(results)
      ? { name: 'write downtime', cell: formatWriteDowntimeCell }
      : { name: 'detected by all nodes', cell: formatDetectedByAllCell },
    ...listClientCells(results).slice(1),
    { name: `first suspicion${formatSuspicionNote(results)}`, cell: formatFirstSuspicionCell },
  ];
  const pace = getClient(results) ? ` --pace ${FAILOVER_PACE_MS}ms` : '';
  const command = `npx flatline run ${FAILOVER_SCENARIO_NAME} --trials ${MIN_SAMPLES_PER_FAULT_KIND}${pace} --system ${results.system}`;
  return [
    formatRow([formatStoreName(results), ...columns.map(({ name }) => name)]),
    formatRow(['---', ...columns.map(() => '---')]),
    ...FAILOVER_FAULT_KINDS.map((kind) =>
      formatRow([
        FAULT_HEADINGS[kind],
        ...columns.map(({ cell }) => cell(listCountedFailovers(results.trials, kind), results.system)),
      ]),
    ),
    '',
    '```sh',
    `${command}  # measured at a peak load of ${formatPeakLoad(results)} per core`,
    '```',
  ].join('\n');
}

type Cell = (faults: readonly FailoverWithLoss[], system: string) => string;

interface NamedCell {
  readonly name: string;
  readonly cell: Cell;
}

interface TableRow extends NamedCell {
  readonly results: SystemFailoverResults;
}

const formatFirstSuspicionCell: Cell = (faults) => formatEventTimeCell(faults, (fault) => fault.noticed);
const formatDetectedByAllCell: Cell = (faults) => formatEventTimeCell(faults, (fault) => fault.knownToAll);
const formatNewLeaderCell: Cell = (faults) => formatEventTimeCell(faults, (fault) => fault.leader?.after);
const formatFirstClientCell: Cell = (faults, system) =>
  formatSingleClientCell(faults, selectFirstClient, system);
const getClient = ({ system }: SystemFailoverResults) => systems[system]!.run!.client;
const formatRow = (cells: readonly string[]): string => `| ${cells.join(' | ')} |`;

const FAULT_HEADINGS: Readonly<Record<FailoverFaultKind, string>> = {
  killed: 'crash (SIGKILL)',
  silent: 'host failure',
  isolated: 'partition',
  stopped: 'graceful shutdown (SIGTERM)',
};

/** Lists a system's clients by their timeouts. No client library runs, so none is named. */
function listClientCells(results: SystemFailoverResults): NamedCell[] {
  const client = getClient(results);
  if (!client) return [];
  const first = { name: 'a client with a 0.5 s timeout', cell: formatFirstClientCell };
  if (!client.usual) return [first];
  const { patience } = client.usual;
  return [
    first,
    {
      name: `a client with a ${formatDurationSpaced(patience)} timeout`,
      cell: (faults, system) => formatSingleClientCell(faults, selectClientWithTimeout(patience), system),
    },
  ];
}

function renderTable(title: string, rows: readonly TableRow[]): string {
  return [
    formatRow([title, ...FAILOVER_FAULT_KINDS.map((kind) => FAULT_HEADINGS[kind]), 'peak load']),
    '|---|---|---|---|---|--:|',
    ...rows.map(({ name, results, cell }) =>
      formatRow([
        name,
        ...FAILOVER_FAULT_KINDS.map((kind) =>
          cell(listCountedFailovers(results.trials, kind), results.system),
        ),
        formatPeakLoad(results),
      ]),
    ),
  ].join('\n');
}

function renderTrialsTable(all: readonly SystemFailoverResults[]): string {
  const rows = all.map((results) => {
    const faults = results.trials.flatMap(({ failovers }) => failovers);
    const length = median(faults.filter(isCountedFailover).flatMap(({ healed }) => healed ?? []));
    const early = faults.filter((fault) => fault.early).length;
    const duringOutage = faults.filter((fault) => !isCountedFailover(fault)).length - early;
    return formatRow([
      formatStoreName(results),
      `\`${results.system}\``,
      String(systems[results.system]!.run!.members),
      results.trials.at(-1)?.date ?? '–',
      length === undefined ? '–' : formatMeasuredSeconds(length),
      ...[results.trials.length, faults.length, early, duringOutage].map(String),
      formatLostWriteCount(results),
    ]);
  });
  return [
    '| system | `--system` | nodes | last trial | fault length | trials | faults | left out: a node was starting | left out: during an outage | lost writes |',
    '|---|---|--:|---|--:|--:|--:|--:|--:|--:|',
    ...rows,
  ].join('\n');
}

function formatLostWriteCount({ trials }: SystemFailoverResults): string {
  const withWrites = trials.filter(({ lostWrites }) => lostWrites !== undefined);
  if (withWrites.length === 0) return '–';
  const unchecked = withWrites.filter(({ lostWrites }) => lostWrites === null).length;
  if (unchecked === withWrites.length) return 'not checked';
  const lost = sumBy(withWrites, ({ lostWrites }) => lostWrites ?? 0);
  return unchecked === 0 ? String(lost) : `${lost}; ${unchecked} of ${withWrites.length} trials not checked`;
}

/** The part of a system that takes the writes, if it is not the part whose failure detector is measured. */
const STORE_TITLES: Readonly<Record<string, string>> = {
  'nats:route': 'NATS JetStream',
  'rabbitmq:nodes': 'RabbitMQ quorum queue',
};

/** What the first suspicion is, in the systems where a reader would expect something else. */
const SUSPICION_NOTES: Readonly<Record<string, string>> = {
  memberlist: 'declared failed, not the suspect state of SWIM',
  'nats:route': 'closed socket or write deadline, not the ping timeout',
};

function formatSuspicionNote({ system }: SystemFailoverResults): string {
  const note = SUSPICION_NOTES[system];
  return note === undefined ? '' : ` (${note})`;
}

function formatStoreName(results: SystemFailoverResults): string {
  return formatSystemName(results, STORE_TITLES[results.system]);
}

/**
 * Formats a system's name, as in `Patroni 4.1.5 with postgres 17.10`. An unmeasured system has no versions.
 */
function formatSystemName(
  { system, programs: [main = '', ...others] }: SystemFailoverResults,
  title = systems[system]!.title.replace(/ \(.*\)$/, ''),
): string {
  const name = [title, ...main.split(' ').slice(1)].join(' ');
  return others.length > 0 ? `${name} with ${others.join(' and ')}` : name;
}

function formatPeakLoad({ trials }: SystemFailoverResults): string {
  return trials.length === 0 ? '–' : findMax(trials.map(({ peakLoad }) => peakLoad)).toFixed(2);
}
