/**
 * Applies an impairment to the links of each client only while its connection is up, and past its opening
 * exchange.
 */
import type { Link, Ms, NodeId } from '../../../base/model/cluster.ts';
import type { UndoFault } from '../../cluster/cluster.ts';
import { Semaphore } from '../../cluster/semaphore.ts';
import type { EndRecorder } from './end-recorder.ts';

type Impair = (links: readonly Link[]) => Promise<UndoFault>;
type Sleep = (length: Ms) => Promise<void>;

export async function impairWhileUp(
  links: readonly Link[],
  getRecorder: (client: NodeId) => EndRecorder,
  impair: Impair,
  sleep: Sleep,
): Promise<UndoFault> {
  const byClient = Map.groupBy(links, ({ from, to }) => (from === 'server' ? to : from));
  const undos = await Promise.all(
    [...byClient].map(([client, own]) => followClient(getRecorder(client), () => impair(own), sleep)),
  );
  return async () => {
    await Promise.all(undos.map((undo) => undo()));
  };
}

async function followClient(
  recorder: EndRecorder,
  impair: () => Promise<UndoFault>,
  sleep: Sleep,
): Promise<UndoFault> {
  const lock = new Semaphore(1);
  let undo: UndoFault | undefined;
  let isOver = false;
  const update = (): Promise<void> =>
    lock.use(1, async () => {
      if (!isOver && recorder.isConnected) {
        const wait = undo ? 0 : recorder.remainingOpeningTime;
        if (wait > 0) {
          void sleep(wait).then(() => recorder.notifyListeners());
          return;
        }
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
