/** Applies an impairment to the links of each client only while that client has a connection up. */
import type { Link, NodeId } from '../../../base/model.ts';
import type { UndoFault } from '../cluster.ts';
import { Semaphore } from '../semaphore.ts';
import type { EndRecorder } from './end-recorder.ts';

type Impair = (links: readonly Link[]) => Promise<UndoFault>;

export async function impairWhileUp(
  links: readonly Link[],
  getRecorder: (client: NodeId) => EndRecorder,
  impair: Impair,
): Promise<UndoFault> {
  const byClient = Map.groupBy(links, ({ from, to }) => (from === 'server' ? to : from));
  const undos = await Promise.all(
    [...byClient].map(([client, own]) => followClient(getRecorder(client), () => impair(own))),
  );
  return async () => {
    await Promise.all(undos.map((undo) => undo()));
  };
}

async function followClient(recorder: EndRecorder, impair: () => Promise<UndoFault>): Promise<UndoFault> {
  const lock = new Semaphore(1);
  let undo: UndoFault | undefined;
  let isOver = false;
  const update = (): Promise<void> =>
    lock.use(1, async () => {
      if (!isOver && recorder.isConnected) {
        undo ??= await impair();
        return;
      }
      await undo?.();
      undo = undefined;
    });
  recorder.changeListeners.add(update);
  await update();
  return () => {
    isOver = true;
    recorder.changeListeners.delete(update);
    return update();
  };
}
