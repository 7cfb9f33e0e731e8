/** Migrates `flatline-baseline/1`, which 0.1 to 0.10 wrote. Each entry names the release that saved it. */
import type { SubjectKind } from '../../../base/result/revision.ts';
import type { PersistentSuspicions, Row } from '../../../base/result/row.ts';
import type { ScenarioResult } from '../../../base/result.ts';
import { recoverHeartbeatSize } from './heartbeat-size.ts';
import { forgetOutdatedHashes, getRevisionOfRelease } from './releases.ts';

/** The fields of an entry that the migration reads. */
interface Entry1
  extends Pick<ScenarioResult, 'name' | 'cluster' | 'interval' | 'pattern' | 'transport' | 'content'> {
  readonly flatline: string;
  readonly rows: readonly (Pick<Row, 'trials' | 'interval' | 'persistent'> & {
    readonly connection?: unknown;
  })[];
}

/** Up to 0.3, no suspicion was classed as persistent. */
const NONE_PERSISTENT: PersistentSuspicions = { count: 0, endless: 0, longest: 0 };

export function migrateBaseline1(stored: { readonly scenarios: readonly Entry1[] }) {
  const scenarios = Array.isArray(stored.scenarios) ? stored.scenarios.map(migrateEntry) : stored.scenarios;
  return { schema: 'flatline-baseline/2', scenarios };
}

function migrateEntry(entry: Entry1): unknown {
  // A damaged entry stays as it is, so that validation can name the missing key.
  if (!entry?.content || !entry.name || !Array.isArray(entry.rows)) return entry;
  return {
    ...entry,
    ...recoverHeartbeatSize(entry),
    subject: findSubjectKind(entry),
    revision: getRevisionOfRelease(entry.flatline),
    content: forgetOutdatedHashes(entry.content, entry.name),
    rows: entry.rows.map((row) => ({ persistent: NONE_PERSISTENT, ...row })),
  };
}

function findSubjectKind({ cluster, rows }: Entry1): SubjectKind {
  if (rows.some(({ connection }) => connection)) return 'connection';
  if (cluster === 'real') return 'cluster';
  const hasProtocol = rows.some(({ trials, interval }) => trials?.observed && interval === undefined);
  return hasProtocol ? 'protocol' : 'detector';
}
