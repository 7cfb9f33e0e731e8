/** Reads what only the trials of programs record: writes, leaders, dropped connections and events. */
import { readdirSync } from 'node:fs';
import type { Ms, NodeId } from '../../base/model/cluster.ts';
import { openJournal, RECORD_KIND } from '../journal.ts';
import type { NodeJournal } from '../pattern-journals.ts';
import type { ActualFaultTiming, RealSystemRecord, RoleChange } from '../trace.ts';
import {
  readConnectionDrops,
  readPlannedCloses,
  readRoleNotices,
  readUnmatchedDowns,
} from './connection-drops.ts';
import { readSummaryEvents } from './event-log/file.ts';
import { readGreetings } from './greetings.ts';
import { readLeadershipLog } from './leadership-log.ts';
import { findUnwritableSpans, readAttemptedWrites } from './unwritable.ts';
import { groupAcknowledgedWrites } from './write-batches.ts';
import { summarizeClientWrites } from './writes.ts';

/** The journal of the writes that a client made to a real system. */
export const CLIENT_JOURNAL_FILE = 'client.journal';

/** The journal of the client that sends its writes without waiting for responses. */
export const OVERLAPPING_CLIENT_JOURNAL_FILE = 'client-overlapping.journal';

/** The journal that records which of the client's writes could be read back. */
export const READ_BACK_JOURNAL_FILE = 'reader.journal';

const TIMEOUT_JOURNAL_PATTERN = /^client-(?<patience>\d+)ms\.journal$/;

/** Returns the journal file name of an additional client that waits `patience` ms for each response. */
export function journalNameForClientTimeout(patience: Ms): string {
  return `client-${patience}ms.journal`;
}

export function readSystemRecord(
  folder: string,
  journals: readonly NodeJournal[],
  nodes: readonly NodeId[],
  { faultRecords, end }: { readonly faultRecords: readonly ActualFaultTiming[]; readonly end: Ms },
): RealSystemRecord {
  const client = openJournal(folder, CLIENT_JOURNAL_FILE);
  const reader = openJournal(folder, READ_BACK_JOURNAL_FILE);
  const furtherClients = readdirSync(folder).flatMap((name) => {
    const { patience } = TIMEOUT_JOURNAL_PATTERN.exec(name)?.groups ?? {};
    const journal = patience !== undefined && openJournal(folder, name);
    return journal ? [{ patience: Number(patience), journal }] : [];
  });
  const patient = furtherClients.map(({ patience, journal }) => ({
    patience,
    writes: summarizeClientWrites(journal, end, reader),
  }));
  const overlapping = openJournal(folder, OVERLAPPING_CLIENT_JOURNAL_FILE);
  const allWrites = [client, overlapping, ...furtherClients.map(({ journal }) => journal)].flatMap(
    (journal) => (journal ? readAttemptedWrites(journal) : []),
  );
  const controllers = readRoleChanges(journals, nodes, RECORD_KIND.controls);
  const server = journals.find(({ journal }) => journal.indexesOf(RECORD_KIND.serves).length > 0);
  const isServerFromLogs = server?.journal.flag(server.journal.indexesOf(RECORD_KIND.serves)[0]!) === 1;
  const reported = journals.flatMap(({ node, journal }) =>
    Array.from(journal.indexesOf(RECORD_KIND.reported), (i) => ({
      from: nodes[journal.peer(i)]!,
      to: nodes[node]!,
    })),
  );
  const leadership = readLeadershipLog(journals, nodes);
  const drops = readConnectionDrops(folder);
  const unmatchedDowns = readUnmatchedDowns(folder);
  const plannedCloses = readPlannedCloses(folder);
  const notices = readRoleNotices(folder);
  const events = readSummaryEvents(folder);
  const faultTimes = faultRecords.map(({ began }) => began[0]);
  const greetings = readGreetings(journals, nodes, faultTimes);
  const batches = client && reader ? groupAcknowledgedWrites(client, reader, faultTimes, end) : [];
  return {
    ...(client && {
      writes: { ...summarizeClientWrites(client, end, reader), ...(batches.length > 0 && { batches }) },
      unwritable: findUnwritableSpans(allWrites, faultTimes, end),
    }),
    ...(patient.length > 0 && { patient: patient.sort((a, b) => a.patience - b.patience) }),
    blind: journals.flatMap(({ node, journal }) =>
      Array.from(journal.indexesOf(RECORD_KIND.blind), (i) => ({
        node: nodes[node]!,
        from: journal.other(i),
        until: Math.min(end, journal.at(i)),
      })),
    ),
    leaders: readRoleChanges(journals, nodes, RECORD_KIND.leads),
    ...(leadership && { leadership }),
    ...(controllers.length > 0 && { controllers }),
    ...(server && { server: nodes[server.node]! }),
    ...(isServerFromLogs && { isServerFromLogs }),
    ...(reported.length > 0 && { reported }),
    ...(greetings && { greetings }),
    ...(drops.length > 0 && { drops }),
    ...(unmatchedDowns.length > 0 && { unmatchedDowns }),
    ...(plannedCloses.length > 0 && { plannedCloses }),
    ...(notices.length > 0 && { notices }),
    ...(events && { events }),
  };
}

function readRoleChanges(
  journals: readonly NodeJournal[],
  nodes: readonly NodeId[],
  kind: typeof RECORD_KIND.leads | typeof RECORD_KIND.controls,
): RoleChange[] {
  const reports = journals.flatMap(({ journal }) =>
    Array.from(journal.indexesOf(kind), (i) => ({ at: journal.at(i), node: nodes[journal.peer(i)]! })),
  );
  reports.sort((a, b) => a.at - b.at);
  // Several nodes report the same change, so keep only the first report.
  return reports.filter(({ node }, i) => node !== reports[i - 1]?.node);
}
