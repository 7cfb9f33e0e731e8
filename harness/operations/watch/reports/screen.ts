/** Renders the whole watch screen as lines of text that exactly fill the terminal. */

import { pluralize } from '../../../base/util/text.ts';
import { alignLeft, escapeForScreen, measureTerminalWidth } from './cells.ts';
import { filterAndSortPeers, type WatchViewContext, type WatchViewState } from './choices.ts';
import { renderRecentEvents } from './events.ts';
import { renderHelpPage } from './help.ts';
import type { ScreenLine } from './line.ts';
import { renderPeerPage } from './peer-page.ts';
import { renderPeerTable } from './peer-table.ts';
import { renderConfigurationTable } from './setting-table.ts';
import type { WatchSnapshot } from './snapshot.ts';
import { renderStatusLines } from './verdict.ts';
import { formatEventTime } from './words.ts';

export interface ScreenSize {
  readonly columns: number;
  readonly rows: number;
}

export interface RenderedScreen {
  readonly lines: readonly ScreenLine[];
  /** The most lines by which the help page or a peer's page can be scrolled. 0 on the main page. */
  readonly furthest: number;
}

export function renderWatchScreen(
  snapshot: WatchSnapshot,
  context: WatchViewContext,
  size: ScreenSize,
): RenderedScreen {
  const { columns, rows } = size;
  const { page, scroll } = context.choices;
  const statusLines = renderStatusLines(snapshot, columns);
  const top = [
    renderTitleBar(snapshot, context.choices, columns),
    ...(rows < 14 ? statusLines.slice(0, 1) : statusLines),
  ];
  const bottom = renderFooter(context, snapshot.leaving, columns);
  const room = rows - top.length - 1;
  const text =
    page === 'help'
      ? renderHelpPage(snapshot.leaving, columns)
      : page === 'peer'
        ? renderPeerPage(snapshot, context, columns)
        : undefined;
  const furthest = text ? Math.max(0, text.length - room) : 0;
  const middle =
    text?.slice(Math.min(scroll, furthest)) ??
    renderOverview(snapshot, context.choices, { columns, rows: room });
  const filled = [
    ...middle.slice(0, room),
    ...Array<ScreenLine>(Math.max(0, room - middle.length)).fill({ text: '' }),
  ];
  const lines = [...top, ...filled, bottom].map(({ text: line, tone }) => ({
    text: alignLeft(line, columns).trimEnd(),
    tone,
  }));
  return { lines, furthest };
}

/** Renders the main page: the peer table, followed by the configurations and events if there is room. */
function renderOverview(
  snapshot: WatchSnapshot,
  choices: WatchViewState,
  { columns, rows }: ScreenSize,
): ScreenLine[] {
  const { peers, settings: configurations, interval } = snapshot;
  const shown = filterAndSortPeers(peers, choices);
  const showsConfigurations = rows >= 16;
  const configurationRows = showsConfigurations
    ? Math.min(configurations.length, Math.max(5, rows >> 2)) + 2
    : 0;
  const eventRows = rows >= 10 ? 1 + Math.max(3, Math.min(6, rows >> 2)) : 0;
  const size = { columns, rows: rows - configurationRows - eventRows };
  const lines = renderPeerTable(shown, size, interval, choices.selected, peers.length);
  if (showsConfigurations)
    lines.push({ text: '' }, ...renderConfigurationTable(snapshot, columns, configurationRows - 1));
  if (eventRows > 0) lines.push(...renderEventSection(snapshot, rows - lines.length, showsConfigurations));
  return lines;
}

function renderEventSection(
  { events, totals, now }: WatchSnapshot,
  rows: number,
  isSeparate: boolean,
): ScreenLine[] {
  const gap: ScreenLine[] = isSeparate && rows > 5 ? [{ text: '' }] : [];
  return [
    ...gap,
    { text: `  ${totals}`, tone: 'weak' },
    ...renderRecentEvents(events, now, rows - gap.length - 1),
  ];
}

function renderTitleBar(
  { title, peers, param, settings: configurations, note, now }: WatchSnapshot,
  choices: WatchViewState,
  columns: number,
): ScreenLine {
  const current = configurations.find(({ isToday }) => isToday);
  const parts = [`${title}: ${pluralize(peers.length, 'peer')}`, current && `${param} ${current.name}`, note];
  const end = `${choices.paused ? 'PAUSED at ' : ''}${formatEventTime(now, now)} UTC`;
  const room = columns - measureTerminalWidth(end) - 1;
  return {
    text: `${alignLeft(escapeForScreen(parts.filter(Boolean).join(', ')), room)} ${end}`,
    tone: choices.paused ? 'late' : 'strong',
  };
}

const LEGEND = '. on time  5-9 tenths of timeout used  X suspected';

function renderFooter({ choices, hasKeys }: WatchViewContext, leaving: string, columns: number): ScreenLine {
  const { page, filter, typing, order, selected } = choices;
  if (typing)
    return {
      text: `filter by name: ${escapeForScreen(filter)}_   Enter applies, Esc clears`,
      tone: 'strong',
    };
  if (page !== 'peers') return { text: `Esc goes back   ↑ ↓ scroll   q ${leaving}`, tone: 'weak' };
  const keys = hasKeys ? `? help  q ${leaving}` : 'Ctrl-C quits';
  const state = [
    choices.paused && 'space resumes',
    filter !== '' && `only ${escapeForScreen(filter)}`,
    order !== 'trouble' && `by ${order}`,
    selected !== undefined && 'Enter explains',
  ].filter(Boolean);
  const start = state.length > 0 ? state.join('  ') : LEGEND;
  const fits = measureTerminalWidth(start) + measureTerminalWidth(keys) + 2 <= columns;
  return {
    text: fits ? `${alignLeft(start, columns - measureTerminalWidth(keys) - 1)} ${keys}` : keys,
    tone: 'weak',
  };
}
