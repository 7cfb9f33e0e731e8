/**
 * aten polls whether the silence of a node exceeds nearly all of its scaled past gaps (aten_detect.erl,
 * aten_detector.erl). If the node leads a queue, a follower then sets an election timer that outlasts the next
 * poll, which can cancel it (ra_server_proc.erl, election_timeout_action).
 */
import type { Ms } from '../../../base/model/cluster.ts';
import type { SystemTimers } from '../define.ts';
import { startPushing } from '../senders.ts';
import type { Timer } from '../world.ts';

const ATEN = 'raft.adaptive_failure_detector';
const WINDOW = 1000;

export default [
  {
    models: ['rabbitmq:quorum-queues'],
    start(world, values) {
      const { observer, now, between, suspect } = world;
      const poll = values[`${ATEN}.poll_interval`]!;
      const gaps: Ms[] = [];
      let heardAt: Ms | undefined;
      let election: Timer | undefined;
      startPushing(world, values[`${ATEN}.heartbeat_interval`]!, () => {
        if (heardAt !== undefined) gaps.push(now() - heardAt);
        heardAt = now();
      });
      observer.every(poll, () => {
        const recent = gaps.slice(-WINDOW);
        const exceeded = recent.filter((gap) => gap * values[`${ATEN}.scaling_factor`]! <= now() - heardAt!);
        if (exceeded.length / Math.max(1, recent.length) >= values[`${ATEN}.detection_threshold`]!) {
          election ??= observer.after(poll + between(1, 1000), suspect);
        } else {
          election?.cancel();
          election = undefined;
        }
      });
    },
  },
] satisfies SystemTimers[];
