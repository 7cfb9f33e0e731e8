/** What shorter and longer timeouts would have done with the same heartbeats, and what they think now. */

import { formatDurationTwoUnits } from '../../harness/base/util/format-time.ts';
import { escapeForScreen, left, right, widthOf } from './cells.ts';
import type { Line } from './line.ts';
import type { SettingState, Snapshot } from './snapshot.ts';
import { clock } from './words.ts';

const GAP = 3;
const LEAST_NAMES = 8;

/** @param rows with the head, at least 2 */
export function settingTable(snapshot: Snapshot, columns: number, rows: number): Line[] {
  const { param, settings, since, now, inUse } = snapshot;
  const first = `${param}, since ${clock(since, now)}`;
  const heads = columns >= 76 ? ['false positives', 'detection time'] : ['false', 'detection'];
  const widths = heads.map((head) => widthOf(head) + GAP);
  const names = settings.map(({ name, isToday }) => `${escapeForScreen(name)}${isToday ? ` ${inUse}` : ''}`);
  const room = columns - 2 - widths[0]! - widths[1]!;
  const width = Math.min(room, Math.max(...[first, ...names].map(widthOf)));
  const hasNames = room - width >= LEAST_NAMES + GAP;
  const line = (name: string, cells: readonly string[], suspects: string): string =>
    `${left(name, width)}${cells.map((cell, i) => right(cell, widths[i]!)).join('')}${hasNames ? `${' '.repeat(GAP)}${suspects}` : ''}`;
  return [
    { text: `  ${line(first, heads, 'suspects')}`, tone: 'weak' },
    ...aroundToday(settings, rows - 1).map((setting): Line => {
      const { isToday, falsePositives, wait, suspects } = setting;
      const cells = [String(falsePositives), wait === undefined ? '-' : formatDurationTwoUnits(wait)];
      const text = line(names[settings.indexOf(setting)]!, cells, suspects.join(', '));
      return { text: `${isToday ? '>' : ' '} ${text}`, tone: isToday ? 'strong' : undefined };
    }),
  ];
}

function aroundToday(settings: readonly SettingState[], most: number): readonly SettingState[] {
  const today = Math.max(
    0,
    settings.findIndex(({ isToday }) => isToday),
  );
  const first = Math.max(0, Math.min(today - (most >> 1), settings.length - most));
  return settings.slice(first, first + most);
}
