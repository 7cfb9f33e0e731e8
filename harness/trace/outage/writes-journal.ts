/** Checks that the journal of an outage measurement is the one that its `tries.json` describes: missing writes must not read as "no write failed". */
import { createHash } from 'node:crypto';
import { join } from 'node:path';
import type { Ms } from '../../base/model.ts';
import { greatest, sum } from '../../base/stats/arrays.ts';
import { FlatlineError, messageOf } from '../../base/util/errors.ts';
import { JournalReader, type JournalRecord, KIND } from '../journal.ts';
import { type JournalChecksum, type RecordedTries, WRITES_JOURNAL } from './format.ts';

/** The checksum of the records that were added so far. */
export class RunningChecksum {
  readonly #hash = createHash('sha256');
  #records = 0;

  add({ kind, flag = 0, seq = 0, at, other = 0 }: JournalRecord): void {
    this.#hash.update(`${kind} ${flag} ${seq} ${at} ${other}\n`);
    this.#records++;
  }

  get value(): JournalChecksum {
    return { records: this.#records, sha256: this.#hash.copy().digest('hex') };
  }
}

/** @throws if the journal is missing, truncated or from another measurement */
export function openWritesJournal(folder: string, recorded: RecordedTries): JournalReader {
  const path = join(folder, WRITES_JOURNAL);
  const damaged = (problem: string): FlatlineError =>
    new FlatlineError('invalid-file', `this outage measurement is damaged: ${problem}`, {
      where: path,
      fix: 'copy the whole directory again, or measure again with flatline outage',
    });
  let journal: JournalReader;
  try {
    journal = new JournalReader(path);
  } catch (error) {
    // an error with a remedy, such as that of a newer format, says more
    if (error instanceof FlatlineError && error.fix !== undefined) throw error;
    throw damaged(messageOf(error));
  }
  if (journal.length === 0) throw damaged('the journal is empty');
  const problem = recorded.journal
    ? checksumProblem(journal, recorded.journal)
    : consistencyProblem(journal, recorded);
  if (problem !== undefined) throw damaged(problem);
  return journal;
}

const REPLACED = 'the journal was changed, or belongs to another measurement';

/** The journal of a killed measurement goes on after the last saved try, so the checksum covers only its beginning. */
function checksumProblem(journal: JournalReader, { records, sha256 }: JournalChecksum): string | undefined {
  if (journal.length < records)
    return `the journal is truncated after ${journal.length} of ${records} records`;
  const checksum = new RunningChecksum();
  for (let i = 0; i < records; i++) {
    checksum.add({
      kind: journal.kind(i),
      flag: journal.flag(i),
      seq: journal.seq(i),
      at: journal.at(i),
      other: journal.other(i),
    });
  }
  return checksum.value.sha256 === sha256 ? undefined : REPLACED;
}

/** An interrupted measurement does not journal its last writes, and a busy host delays the next one. */
const MAX_UNJOURNALED_TIME: Ms = 1000;

/** Recordings of flatline 0.3.0 have no checksum, but say enough about their writes to recognise the journal. */
function consistencyProblem(
  journal: JournalReader,
  { tries, pace, well, reasons }: RecordedTries,
): string | undefined {
  const writes = [...journal.of(KIND.wrote)];
  const lastWrite = greatest(writes.map((i) => journal.at(i)));
  if (lastWrite < (tries.at(-1)?.end ?? 0) - pace - MAX_UNJOURNALED_TIME)
    return 'the journal ends before the last trial does';
  const failures = writes.filter((i) => journal.flag(i) !== 1).length;
  const countedFailures = sum(reasons.map(([, count]) => count));
  if (failures < countedFailures)
    return `the journal has only ${failures} of ${countedFailures} failed writes`;
  // `well` is the time of one acknowledgement, to the microsecond
  if (well > 0 && !writes.some((i) => journal.at(i) === well)) return REPLACED;
  return undefined;
}
