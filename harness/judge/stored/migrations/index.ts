/**
 * Turns stored results and baselines into today's types. Only this directory knows their old shapes and the
 * numbers of releases. A step is pure, and keeps the stored findings: it never concludes a run again.
 */
import { migrateBaseline1 } from './baseline-1.ts';
import { migrateResult6 } from './result-6.ts';
import { migrateResult7 } from './result-7.ts';

export interface StoredDocument {
  readonly schema?: unknown;
}

/** For each old schema, the step to the next one. Add a step with each new schema, and never remove one. */
const STEPS = new Map<unknown, (stored: never) => StoredDocument>([
  ['flatline-result/6', migrateResult6],
  ['flatline-result/7', migrateResult7],
  ['flatline-baseline/1', migrateBaseline1],
]);

/** Whether `schema` is `current`, or an older version of the same format. */
export function canMigrate(schema: unknown, current: string): boolean {
  const [format] = current.split('/');
  return schema === current || (STEPS.has(schema) && String(schema).startsWith(`${format}/`));
}

/** Applies all steps from the document's schema to the current one. Throws if the document is incomplete. */
export function migrate(stored: StoredDocument): StoredDocument {
  const step = STEPS.get(stored.schema);
  return step ? migrate(step(stored as never)) : stored;
}
