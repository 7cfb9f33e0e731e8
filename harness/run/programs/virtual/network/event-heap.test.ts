import { expect, test } from 'vitest';
import { Rng } from '../../../../base/stats/random.ts';
import { EventQueue } from '../../../cluster/simulated/event-queue.ts';
import { NetworkEvent, NetworkEventHeap } from './event-heap.ts';

test('events happen by time and then in the order of scheduling, also if some are moved or cancelled', () => {
  const queue = new EventQueue(10, 16);
  const heap = new NetworkEventHeap(queue);
  const happened: [NetworkEvent, number][] = [];
  class RecordedEvent extends NetworkEvent {
    happen(): void {
      happened.push([this, queue.now()]);
    }
  }
  const random = new Rng(1);
  const events = Array.from({ length: 100 }, () => new RecordedEvent());
  const timeByEvent = new Map<NetworkEvent, number>();
  for (let step = 0; step < 1000; step++) {
    const event = events[random.below(events.length)]!;
    timeByEvent.delete(event);
    if (random.below(4) === 0) heap.cancel(event);
    else {
      timeByEvent.set(event, random.below(30));
      heap.put(timeByEvent.get(event)!, event);
    }
  }
  expect(queue.pending()).toHaveLength(1);
  queue.run(Infinity);
  expect(happened).toEqual([...timeByEvent].sort(([, a], [, b]) => a - b));
});
