/** The gossip between Temporal's hosts, and the heartbeats of its activities. */
import type { SettingValues } from '../../../catalogue/systems/model/define.ts';
import type { SystemTimers } from '../define.ts';
import type { Timer, World } from '../world.ts';

/**
 * Each host pings the others in shuffled rounds, one ping at a time (ringpop-go, swim/node.go). The run ends when
 * the first host declares the peer faulty. Any reply of the peer refutes the suspicion on all hosts at once.
 */
function startRingpop({ observer, peer, between, suspect }: World, _: SettingValues, nodes: number): void {
  const others = nodes - 1;
  let suspicion: Timer | undefined;

  const pingPeer = (then: () => void): void => {
    let isWaiting = true;
    const stopWaiting = (): void => {
      isWaiting = false;
      then();
    };
    // Other hosts, if there are any, repeat a failed ping with the same timeout.
    const timeout = observer.after(others > 1 ? 1500 + 1500 : 1500, () => {
      suspicion ??= observer.after(5000, suspect);
      stopWaiting();
    });
    peer.receive(() => {
      suspicion?.cancel();
      suspicion = undefined;
      timeout.cancel();
      if (isWaiting) stopWaiting();
    });
  };

  for (let host = 0; host < others; host++) {
    let position = Math.floor(between(0, others));
    let peerPosition = Math.floor(between(0, others));
    const pingNext = (): void => {
      if (++position === others) {
        position = 0;
        peerPosition = Math.floor(between(0, others));
      }
      const rest = (): void => void observer.after(200, pingNext);
      if (position === peerPosition) pingPeer(rest);
      else rest();
    };
    observer.after(between(0, 200), pingNext);
  }
}

/** The SDK sends a heartbeat, and holds back later ones until a timer fires (internal_task_handlers.go). */
function startActivity({ observer, peer, between, suspect }: World, values: SettingValues): void {
  const timeout = values['HeartbeatTimeout']!;
  const throttle = Math.min(0.8 * timeout, values['MaxHeartbeatThrottleInterval']!);
  let expiry = observer.after(timeout, suspect);
  const send = (): void => {
    expiry.cancel();
    expiry = observer.after(timeout, suspect);
    peer.after(throttle, send);
  };
  peer.after(between(0, throttle), send);
}

export default [
  { models: ['temporal'], otherValues: {}, otherNodes: 8, warmup: 2000, start: startRingpop },
  { models: ['temporal:activities'], otherValues: { HeartbeatTimeout: 120_000 }, start: startActivity },
] satisfies SystemTimers[];
