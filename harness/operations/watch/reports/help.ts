/** The help page of the watch screen, which explains its keys, symbols and column headings. */
import { wrapText } from '../../../base/util/text.ts';
import { alignLeft } from './cells.ts';
import type { ScreenLine } from './line.ts';

const GLOSSARY: readonly (readonly [word: string, meaning: string])[] = [
  ['!', 'suspected: the peer has exceeded the current timeout'],
  [
    '~',
    'late: the next heartbeat is overdue by more than half of the slack, which is the time from when it is due until the timeout',
  ],
  ['silent', 'seconds since the last heartbeat'],
  ['left', 'seconds until the current configuration suspects the peer'],
  ['gap', 'median gap between heartbeats, over the last 1000 gaps'],
  ['p99', 'p99 of the last 1000 gaps'],
  ['longest', 'longest of the last 1000 gaps'],
  ['lost', 'lost heartbeats, counted by sequence number'],
  ['closest', 'least time ever left before the timeout; negative if a heartbeat missed the timeout'],
  ['near', 'near misses: heartbeats that used more than half of the slack'],
  ['false', 'false positives: suspicions that ended with a heartbeat from the same process'],
  [
    'minutes',
    'one character per minute, newest on the right. A digit is the largest share of the timeout used, in tenths. A dot means less than half, and X means suspected',
  ],
  ['→ n1', 'as seen by observer n1, if there are several observers'],
  ['restarted', 'a correct suspicion, which ended with a heartbeat from a new process'],
  [
    'detection',
    'how long each configuration would take to detect a crash now. This can exceed the configured timeout, because detection waits until a heartbeat is due, and often until the next periodic check',
  ],
];

const KEYS: readonly (readonly [key: string, what: string])[] = [
  ['↑ ↓', 'select a peer; PgUp and PgDn move by a page'],
  ['Enter', "explain the selected peer's last incident"],
  ['/', 'filter peers by name'],
  ['s', 'sort by severity, name or time left'],
  ['space', 'pause the display (monitoring continues)'],
];

export function renderHelpPage(quitAction: string, columns: number): ScreenLine[] {
  const keys = [...KEYS, ['q', `${quitAction}, leaving the last screen in the terminal`]] as const;
  return [
    { text: '' },
    ...keys.flatMap(createEntryRenderer(columns)),
    { text: '' },
    ...GLOSSARY.flatMap(createEntryRenderer(columns)),
  ];
}

function createEntryRenderer(columns: number) {
  return ([word, meaning]: readonly [string, string]): ScreenLine[] =>
    wrapText(meaning, columns - 14).map((line, i) => ({
      text: `  ${alignLeft(i === 0 ? word : '', 10)}${line}`,
    }));
}
