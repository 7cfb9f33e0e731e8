/** The tables of docs/failovers.md: what each product did after each fault. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { median } from '../../base/stats/arrays.ts';
import { formatDurationAbbreviated } from '../../base/util/format-time.ts';
import { packageRoot } from '../../base/util/host.ts';
import { systems } from '../../catalogue/systems/index.ts';
import { withPart } from '../generated-part.ts';
import { outageCell, patientCell, timeCell } from './cells.ts';
import { type MeasuredFault, type MeasuredProduct, readProducts } from './data.ts';
import { ENOUGH, KINDS, PRODUCTS, SCENARIO } from './products.ts';

/** What was measured so far. */
export const DATA: string = join(packageRoot(), 'docs', 'failovers.json');
export const PAGE: string = join(packageRoot(), 'docs', 'failovers.md');

/** The page as it should be now. */
export function pageWithTables(): string {
  return withTables(readFileSync(PAGE, 'utf8'), readProducts(DATA));
}

export function withTables(page: string, measured: readonly MeasuredProduct[]): string {
  return withPart(page, 'npm run failovers', tablesOf(measured));
}

export function tablesOf(measured: readonly MeasuredProduct[]): string {
  const all = PRODUCTS.map(
    (system): MeasuredProduct =>
      measured.find((one) => one.system === system) ?? { system, programs: [], setup: '', trials: [] },
  );
  const known = all.filter(({ trials }) => trials.length > 0);
  const withUsual = known.filter((one) => clientOf(one)?.usual);
  return [
    '### Write downtime',
    'Measured by a client with a 0.5 s request timeout.',
    table('system', all.filter(clientOf), nameOf, outageCell),
    '### Time until all nodes detected the fault',
    'These systems only track which nodes are in the cluster. They accept no writes, so they have no write downtime.',
    table(
      'system',
      all.filter((one) => !clientOf(one)),
      nameOf,
      knownToAll,
    ),
    ...(withUsual.length > 0
      ? [
          '### Write downtime with a default client',
          'Measured by a second client that uses the default request timeout of a common client library.',
          table('system and client', withUsual, clientText, patientCell),
        ]
      : []),
    ...(known.length > 0
      ? [
          '### Time to first suspicion',
          'The time until any other node suspected the targeted node.',
          table('system', known, nameOf, noticed),
          '### Host load during the measurements',
          loadTable(known),
        ]
      : []),
  ].join('\n\n');
}

/** The same cells for one product, with a row for each fault. */
export function tableOfOne(product: MeasuredProduct): string {
  const client = clientOf(product);
  const columns: readonly (readonly [string, Cell])[] = [
    client ? ['write downtime', outageCell] : ['detected by all nodes', knownToAll],
    ...(client?.usual ? [[`write downtime with ${usualText(product)}`, patientCell] as const] : []),
    ['first suspicion', noticed],
  ];
  return [
    line([nameOf(product), ...columns.map(([head]) => head)]),
    line(['---', ...columns.map(() => '---')]),
    ...KINDS.map((kind) => line([HEADS[kind], ...columns.map(([, cell]) => cell(counted(product, kind)))])),
    '',
    '```sh',
    `${commandOf(product)}  # measured at a load of ${loadOf(product)} runnable processes per core`,
    '```',
  ].join('\n');
}

type Cell = (faults: readonly MeasuredFault[]) => string;

const noticed: Cell = (faults) => timeCell(faults, (one) => one.noticed);
const knownToAll: Cell = (faults) => timeCell(faults, (one) => one.knownToAll);
const clientOf = ({ system }: MeasuredProduct) => systems[system]!.run!.client;
const line = (cells: readonly string[]): string => `| ${cells.join(' | ')} |`;

/** Without those that struck while a member was still starting. */
function counted({ trials }: MeasuredProduct, kind: MeasuredFault['kind']): MeasuredFault[] {
  return trials.flatMap(({ failovers }) => failovers.filter((one) => one.kind === kind && !one.early));
}

const HEADS: Readonly<Record<(typeof KINDS)[number], string>> = {
  killed: 'crash (SIGKILL)',
  silent: 'host failure',
  isolated: 'partition',
  stopped: 'graceful shutdown (SIGTERM)',
};

function table(
  title: string,
  products: readonly MeasuredProduct[],
  rowName: (product: MeasuredProduct) => string,
  cell: Cell,
): string {
  const rows = products.map((product) => [
    rowName(product),
    ...KINDS.map((kind) => cell(counted(product, kind))),
  ]);
  return [
    line([title, ...KINDS.map((kind) => HEADS[kind])]),
    '|---|---|---|---|---|',
    ...rows.map(line),
  ].join('\n');
}

/** `Patroni 4.1.5 with postgres 17.10`; without versions if it was never measured. */
function nameOf({ system, programs: [main = '', ...others] }: MeasuredProduct): string {
  const title = systems[system]!.title.replace(/ \(.*\)$/, '');
  const name = [title, ...main.split(' ').slice(1)].join(' ');
  return others.length > 0 ? `${name} with ${others.join(' and ')}` : name;
}

function usualText(product: MeasuredProduct): string {
  const { name, patience } = clientOf(product)!.usual!;
  return `${name} (${formatDurationAbbreviated(patience)} timeout)`;
}

const clientText = (product: MeasuredProduct): string => `${nameOf(product)}: ${usualText(product)}`;

function commandOf({ system }: MeasuredProduct): string {
  return `npx flatline run ${SCENARIO} --trials ${ENOUGH} --system ${system}`;
}

/** Runnable processes per core: the median over its trials. */
function loadOf({ trials }: MeasuredProduct): number {
  return median(trials.map(({ load }) => load))!;
}

function loadTable(products: readonly MeasuredProduct[]): string {
  const rows = products.map((product) => [nameOf(product), `\`${product.system}\``, String(loadOf(product))]);
  return [
    line(['system', '`--system`', 'runnable processes per core (median over trials)']),
    '|---|---|--:|',
    ...rows.map(line),
  ].join('\n');
}
