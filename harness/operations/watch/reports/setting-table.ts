/**
 * The configuration table of the watch screen: how shorter and longer timeouts would have handled the same
 * heartbeats, and which peers they suspect now.
 */

import { formatDurationCoarse } from '../../../base/util/format-time.ts';
import { alignLeft, alignRight, escapeForScreen, measureTerminalWidth } from './cells.ts';
import type { ScreenLine } from './line.ts';
import type { ConfigurationSnapshot, WatchSnapshot } from './snapshot.ts';
import { formatEventTime } from './words.ts';

const COLUMN_GAP = 3;
const MIN_SUSPECTS_WIDTH = 8;

/**
 * Renders the table of the current configuration and its neighbours with shorter and longer timeouts.
 * @param rows the number of rows including the heading; at least 2
 */
export function renderConfigurationTable(
  snapshot: WatchSnapshot,
  columns: number,
  rows: number,
): ScreenLine[] {
  const { param, settings: configurations, since, now, inUse } = snapshot;
  const first = `${param}, since ${formatEventTime(since, now)}`;
  const heads = columns >= 76 ? ['false positives', 'detection time'] : ['false', 'detection'];
  const widths = heads.map((head) => measureTerminalWidth(head) + COLUMN_GAP);
  const names = configurations.map(
    ({ name, isToday }) => `${escapeForScreen(name)}${isToday ? ` ${inUse}` : ''}`,
  );
  const room = columns - 2 - widths[0]! - widths[1]!;
  const width = Math.min(room, Math.max(...[first, ...names].map(measureTerminalWidth)));
  const hasNames = room - width >= MIN_SUSPECTS_WIDTH + COLUMN_GAP;
  const line = (name: string, cells: readonly string[], suspects: string): string =>
    `${alignLeft(name, width)}${cells.map((cell, i) => alignRight(cell, widths[i]!)).join('')}${hasNames ? `${' '.repeat(COLUMN_GAP)}${suspects}` : ''}`;
  return [
    { text: `  ${line(first, heads, 'suspects')}`, tone: 'weak' },
    ...selectAroundCurrent(configurations, rows - 1).map((configuration): ScreenLine => {
      const { isToday, falsePositives, wait, suspects } = configuration;
      const cells = [String(falsePositives), wait === undefined ? '-' : formatDurationCoarse(wait)];
      const text = line(names[configurations.indexOf(configuration)]!, cells, suspects.join(', '));
      return { text: `${isToday ? '>' : ' '} ${text}`, tone: isToday ? 'strong' : undefined };
    }),
  ];
}

function selectAroundCurrent(
  configurations: readonly ConfigurationSnapshot[],
  maxCount: number,
): readonly ConfigurationSnapshot[] {
  const currentIndex = Math.max(
    0,
    configurations.findIndex(({ isToday }) => isToday),
  );
  const first = Math.max(0, Math.min(currentIndex - (maxCount >> 1), configurations.length - maxCount));
  return configurations.slice(first, first + maxCount);
}
