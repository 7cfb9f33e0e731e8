/**
 * Scores each shard of a cluster on its own, and reports the worst one for each try. Scored together, the
 * writes to healthy shards would hide the outage of another.
 */
import type { Ms } from '../../../base/model/cluster.ts';
import { findMax, sum } from '../../../base/stats/arrays.ts';
import type { JournalReader } from '../../../trace/journal.ts';
import type { RecordedOutageTries } from '../trace/format.ts';
import { extractShardJournal } from '../trace/shards.ts';
import { sumLostWrites } from './lost-writes.ts';
import {
  computeTypicalDowntime,
  type OutageMeasurementSummary,
  type OutageTryResult,
  summarizeOutageTries,
} from './tries.ts';

/** Like `summarizeOutageTries`, but also for a measurement that wrote to several shards. */
export function summarizeOutageShards(
  recorded: RecordedOutageTries,
  journal: JournalReader,
  names: readonly (string | undefined)[],
): OutageMeasurementSummary {
  const { shards } = recorded;
  if (!shards) return summarizeOutageTries(recorded, journal, names);
  const summaries = shards.map((_, shard) =>
    summarizeOutageTries(recorded, extractShardJournal(journal, shard, shards.length), names),
  );
  const settings = summaries[0]!.settings.map((configuration, setting) => {
    const tries = configuration.tries.map((_, position) =>
      combineShards(
        shards,
        summaries.map((summary) => summary.settings[setting]!.tries[position]!),
      ),
    );
    return { ...configuration, tries, typical: computeTypicalDowntime(tries) };
  });
  return {
    before: findMax(summaries.map(({ before }) => before)),
    settings,
    confirmed: sum(summaries.map(({ confirmed }) => confirmed)),
    lost: sumLostWrites(settings.flatMap(({ tries }) => tries))?.total ?? null,
  };
}

/**
 * Combines the results of one try. The timeline is that of the shard with the longest downtime. Counts are
 * added up, and whatever else can fail a check is taken from the shard in which it is worst.
 */
function combineShards(names: readonly string[], results: readonly OutageTryResult[]): OutageTryResult {
  const worst = results.toSorted((a, b) => b.failed - a.failed)[0]!;
  const longest = (getTime: (result: OutageTryResult) => Ms | null | undefined): Ms =>
    findMax(results.map((result) => getTime(result) ?? 0));
  const lost = sumLostWrites(results);
  const prolonged = results.flatMap((result) => result.prolonged ?? []);
  const droppedUntil = longest((result) => result.droppedUntil);
  // A shard counts its times from the start of its own outage.
  const [unrecovered] = [worst, ...results].flatMap(({ unrecovered: outage, began }) =>
    outage ? { ...outage, after: outage.after + (began - worst.began) } : [],
  );
  return {
    ...worst,
    ...(worst.failed > 0 && { shard: names[results.indexOf(worst)]! }),
    shards: results.map((result, i) => ({ name: names[i]!, failed: result.failed, lost: result.lost })),
    ...(prolonged.length > 0 && { prolonged }),
    ...(droppedUntil > 0 && { droppedUntil }),
    forgotten: lost && longest(({ forgotten }) => forgotten),
    lost,
    ...(unrecovered && { unrecovered }),
    trouble: longest(({ trouble }) => trouble),
    stuck: longest(({ stuck }) => stuck),
    refused: sum(results.map(({ refused }) => refused)),
    unanswered: sum(results.map(({ unanswered }) => unanswered)),
    ...(worst.healed && { healed: { at: worst.healed.at, failed: longest(({ healed }) => healed?.failed) } }),
    later: longest(({ later }) => later),
  };
}
