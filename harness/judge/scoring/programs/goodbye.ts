/** Recognises a client that may stay away on purpose, because its server said goodbye in a deployment. */
import type { RecordedTrial } from '../../../trace/trace.ts';
import type { ViolatedOutcome } from '../rules/outcome.ts';

/** A client that has tried to connect since the goodbye did not take it as final. */
export function markIfAfterGoodbye(outcome: ViolatedOutcome, { product }: RecordedTrial): ViolatedOutcome {
  const { symptom, violation } = outcome;
  if (symptom?.kind !== 'no-recovery') return outcome;
  const client = symptom.node === 'server' ? symptom.peer : symptom.node;
  const last = product?.events?.findLast(
    (event) =>
      (event.kind === 'goodbye' && event.peer === client) ||
      (event.kind === 'connect' && event.node === client),
  );
  if (last?.kind !== 'goodbye') return outcome;
  const goodbye = last.closeCode === undefined ? 'last message' : `close code ${last.closeCode}`;
  return {
    ...outcome,
    violation: `${violation}; after the server's ${goodbye}, that can be policy`,
    canBePolicy: true,
  };
}
