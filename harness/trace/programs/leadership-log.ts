/** Reads from the journals of a cluster's nodes what they logged about leadership. */
import type { LeadershipScope } from '../../base/event-log.ts';
import type { NodeId } from '../../base/model/cluster.ts';
import { type JournalReader, type JournalRecord, RECORD_KIND } from '../journal.ts';
import type { LeadershipEvent, LeadershipLog } from '../trace.ts';

/** The bits in the flag of an `elects` record. */
export const LEADERSHIP_FLAGS = { logsStepDowns: 1, coversShutdowns: 2 } as const;

/** What the flag of a `scope` record indexes. */
const SCOPE_FIELDS = ['key', 'term'] as const;
/** A double holds an integer of this many bytes exactly. */
const MAX_FRAGMENT_BYTES = 6;

/**
 * Returns undefined if the cluster's definition has no `leads`.
 * @param journals each with the index of its node in `nodes`
 */
export function readLeadershipLog(
  journals: readonly { readonly node: number; readonly journal: JournalReader }[],
  nodes: readonly NodeId[],
): LeadershipLog | undefined {
  const [flag] = journals.flatMap(({ journal }) =>
    Array.from(journal.indexesOf(RECORD_KIND.elects), (i) => journal.flag(i)),
  );
  if (flag === undefined) return undefined;

  const numbered: { seq: number; event: LeadershipEvent }[] = [];
  for (const { node: index, journal } of journals) {
    const node = nodes[index]!;
    const scopes = readScopes(journal);
    const add = (seq: number, event: LeadershipEvent): void => {
      numbered.push({ seq, event: { ...event, ...scopes.get(seq) } });
    };
    for (const i of journal.indexesOf(RECORD_KIND.announced)) {
      const leader = nodes[journal.peer(i)]!;
      add(journal.seq(i), { kind: 'announced', at: journal.at(i), node, leader });
    }
    for (const i of journal.indexesOf(RECORD_KIND.steppedDown))
      add(journal.seq(i), { kind: 'stepped-down', at: journal.at(i), node });
  }
  return {
    stepDowns: flag & LEADERSHIP_FLAGS.logsStepDowns ? 'logged' : 'unknown',
    ...((flag & LEADERSHIP_FLAGS.coversShutdowns) !== 0 && { coversShutdowns: true }),
    events: numbered.sort((a, b) => a.seq - b.seq).map(({ event }) => event),
  };
}

/** Returns the records of an announcement or a step-down. The scope comes first, so that it is never lost. */
export function encodeLeadershipEvent(event: JournalRecord, scope: LeadershipScope): JournalRecord[] {
  const records: JournalRecord[] = [];
  for (const [flag, field] of SCOPE_FIELDS.entries()) {
    const bytes = Buffer.from(scope[field] ?? '');
    for (let from = 0; from < bytes.length; from += MAX_FRAGMENT_BYTES) {
      const size = Math.min(MAX_FRAGMENT_BYTES, bytes.length - from);
      records.push({ ...event, kind: RECORD_KIND.scope, flag, size, other: bytes.readUIntLE(from, size) });
    }
  }
  return [...records, event];
}

/** Returns the scopes by the `seq` of their events. */
function readScopes(journal: JournalReader): Map<number, LeadershipScope> {
  const readFragment = (i: number): Buffer => {
    const bytes = Buffer.alloc(MAX_FRAGMENT_BYTES);
    bytes.writeUIntLE(journal.other(i), 0, MAX_FRAGMENT_BYTES);
    return bytes.subarray(0, journal.size(i));
  };
  const scopes = new Map<number, LeadershipScope>();
  for (const [seq, records] of Map.groupBy(journal.indexesOf(RECORD_KIND.scope), (i) => journal.seq(i))) {
    const fields = Map.groupBy(records, (i) => SCOPE_FIELDS[journal.flag(i)]!);
    const texts = [...fields].map(([field, own]) => [field, Buffer.concat(own.map(readFragment)).toString()]);
    scopes.set(seq, Object.fromEntries(texts));
  }
  return scopes;
}
