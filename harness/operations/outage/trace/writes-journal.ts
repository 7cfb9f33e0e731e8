/**
 * Verifies that the journal of an outage measurement matches its `tries.json`, so that missing writes are not
 * reported as "no write failed".
 */
import { createHash } from 'node:crypto';
import { join } from 'node:path';
import type { Ms } from '../../../base/model/cluster.ts';
import { findMax, sum } from '../../../base/stats/arrays.ts';
import { FlatlineError, getErrorMessage } from '../../../base/util/errors.ts';
import { JournalReader, type JournalRecord, RECORD_KIND } from '../../../trace/journal.ts';
import { type JournalChecksum, type RecordedOutageTries, WRITES_JOURNAL_FILE } from './format.ts';

/** Computes a journal's checksum incrementally, as records are added. */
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

/**
 * Opens the writes journal of an outage measurement, and verifies it.
 * @throws if the journal is missing, truncated or from another measurement
 */
export function openVerifiedWritesJournal(folder: string, recorded: RecordedOutageTries): JournalReader {
  const path = join(folder, WRITES_JOURNAL_FILE);
  const damagedError = (problem: string): FlatlineError =>
    new FlatlineError('invalid-file', `this outage measurement is damaged: ${problem}`, {
      where: path,
      fix: 'copy the whole directory again, or measure again with flatline outage',
    });
  let journal: JournalReader;
  try {
    journal = new JournalReader(path);
  } catch (error) {
    // An error that suggests a fix, such as the error for a newer format, is more helpful as it is.
    if (error instanceof FlatlineError && error.fix !== undefined) throw error;
    throw damagedError(getErrorMessage(error));
  }
  if (journal.length === 0 && recorded.tries.length > 0) throw damagedError('the journal is empty');
  const problem = recorded.journal
    ? findChecksumProblem(journal, recorded.journal)
    : findConsistencyProblem(journal, recorded);
  if (problem !== undefined) throw damagedError(problem);
  return journal;
}

const JOURNAL_REPLACED_MESSAGE = 'the journal was changed, or belongs to another measurement';

/**
 * Returns why the journal does not match its checksum, or undefined if it matches. The checksum covers only
 * the first records, because the journal of a killed measurement continues after the last saved try.
 */
function findChecksumProblem(
  journal: JournalReader,
  { records, sha256 }: JournalChecksum,
): string | undefined {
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
  return checksum.value.sha256 === sha256 ? undefined : JOURNAL_REPLACED_MESSAGE;
}

/**
 * How long before the end of the last try the journal may stop. An interrupted measurement does not record
 * its last writes, and a busy host delays the next write.
 */
const MAX_UNJOURNALED_MS: Ms = 1000;

/**
 * Returns why the journal contradicts `tries.json`, or undefined if it does not. A measurement
 * without a checksum describes its writes well enough to recognise the journal.
 */
function findConsistencyProblem(
  journal: JournalReader,
  { tries, pace, well, reasons }: RecordedOutageTries,
): string | undefined {
  const writes = [...journal.indexesOf(RECORD_KIND.wrote)];
  const lastWrite = findMax(writes.map((i) => journal.at(i)));
  if (lastWrite < (tries.at(-1)?.end ?? 0) - pace - MAX_UNJOURNALED_MS)
    return 'the journal ends before the last trial does';
  const failures = writes.filter((i) => journal.flag(i) !== 1).length;
  const countedFailures = sum(reasons.map(([, count]) => count));
  if (failures < countedFailures)
    return `the journal has only ${failures} of ${countedFailures} failed writes`;
  // The time at which the cluster first became healthy (`well`) is that of an acknowledged write, so the
  // journal must contain that write.
  if (well > 0 && !writes.some((i) => journal.at(i) === well)) return JOURNAL_REPLACED_MESSAGE;
  return undefined;
}
