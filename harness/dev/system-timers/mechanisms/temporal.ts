/** The gossip between Temporal's hosts, and the heartbeats of its activities. */
import type { SettingValues } from '../../../catalogue/systems/model/define.ts';
import type { SystemTimers } from '../define.ts';
import { FIXED_DELAY, sendPing, startBlockingSender } from '../senders.ts';
import type { Timer, World } from '../world.ts';

/**
 * Each host pings the others in shuffled rounds, one ping at a time (ringpop-go, swim/node.go). The run ends when
 * the first host declares the peer faulty. A suspicion reaches the peer, and its refutation all hosts, with
 * only the delay of the link.
 */
function startRingpop(world: World, _: SettingValues, nodes: number): void {
  const { observer, between, suspect } = world;
  const others = nodes - 1;
  let suspicion: Timer | undefined;

  const raiseSuspicion = (): void => {
    if (suspicion) return;
    suspicion = observer.after(5000, suspect);
    sendPing(world, () => {
      suspicion?.cancel();
      suspicion = undefined;
    });
  };

  const pingPeer = (then: () => void): void => {
    const attempt = (retries: number): void => {
      let hasFailed = false;
      const timeout = observer.after(1500, () => {
        hasFailed = true;
        if (retries > 0) return attempt(retries - 1);
        raiseSuspicion();
        then();
      });
      sendPing(world, () => {
        timeout.cancel();
        if (!hasFailed) then();
      });
    };
    // Other hosts, if there are any, repeat a failed ping with the same timeout.
    attempt(others > 1 ? 1 : 0);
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

/** The SDK awaits a heartbeat's reply, and then holds back later ones until a timer fires (internal_task_handlers.go). */
function startActivity(world: World, values: SettingValues): void {
  const { observer, suspect } = world;
  const timeout = values['HeartbeatTimeout']!;
  const throttle = Math.min(0.8 * timeout, values['MaxHeartbeatThrottleInterval']!);
  let expiry = observer.after(timeout, suspect);
  const requestTimeout = Math.min(10_000, Math.max(1000, throttle));
  startBlockingSender(world, { interval: throttle, sleep: FIXED_DELAY, requestTimeout }, () => {
    expiry.cancel();
    expiry = observer.after(timeout, suspect);
  });
}

export default [
  { models: ['temporal'], otherNodes: 8, warmup: 2000, start: startRingpop },
  { models: ['temporal:activities'], start: startActivity },
] satisfies SystemTimers[];
