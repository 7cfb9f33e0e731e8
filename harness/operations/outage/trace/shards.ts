/** Tells apart the shards of a cluster in the writes journal of `flatline outage`. */
import { type JournalReader, RECORD_KIND } from '../../../trace/journal.ts';

/** Returns the index of the shard that a write goes to. Write numbers are dealt to the shards in turn. */
export function findShardOfWrite(number: number, shardCount: number): number {
  return number % shardCount;
}

/** Returns the journal that a client of only one shard would have recorded. */
export function extractShardJournal(
  journal: JournalReader,
  shard: number,
  shardCount: number,
): JournalReader {
  return journal.filter((i) => {
    const endsReadBack = journal.kind(i) === RECORD_KIND.readBack && journal.seq(i) === 0;
    return endsReadBack || findShardOfWrite(journal.seq(i), shardCount) === shard;
  });
}
