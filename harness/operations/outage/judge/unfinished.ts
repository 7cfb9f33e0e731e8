/** Summarises the try that was in progress when `flatline outage` was killed or its disk filled up. */
import type { Ms } from '../../../base/model/cluster.ts';
import type { JournalReader } from '../../../trace/journal.ts';
import type { RecordedOutageTries } from '../trace/format.ts';
import { summarizeOutageShards } from './shards.ts';

/**
 * What the journal shows of a try that never ended. Such a try counts in no statistic and cannot pass a
 * check, because the journal lacks the writes that were still pending.
 */
export interface UnfinishedOutageTry {
  /** The position of the try among the tries of all configurations, counting from 1. */
  readonly number: number;
  /** The time from the start of the `--break` command to the last record of the journal. */
  readonly observed: Ms;
  /** The longest write downtime within the observed time. */
  readonly failed: Ms;
}

/** Returns undefined if every try that began has also ended. */
export function summarizeUnfinishedTry(
  recorded: RecordedOutageTries,
  journal: JournalReader,
): UnfinishedOutageTry | undefined {
  const { tries, unfinishedSince: struck } = recorded;
  if (struck === undefined) return undefined;
  let end = struck;
  for (let i = 0; i < journal.length; i++) end = Math.max(end, journal.at(i));
  const asOnlyTry = { ...recorded, tries: [{ setting: 0, struck, broken: struck, end }], end };
  const { settings } = summarizeOutageShards(asOnlyTry, journal, [undefined]);
  return { number: tries.length + 1, observed: end - struck, failed: settings[0]!.tries[0]!.failed };
}
