/**
 * Swift's SWIM pings the members in a fixed order, and suspects one after a single unanswered ping. Suspicions
 * travel on pings and acks, and expire on the tick that sends the pings. A failed ping slows that tick down
 * (SWIMInstance.swift).
 */
import type { Ms } from '../../../base/model/cluster.ts';
import { Rng } from '../../../base/stats/random.ts';
import type { SettingValues } from '../../../catalogue/systems/model/define.ts';
import type { SystemTimers } from '../define.ts';
import { sendPing } from '../senders.ts';
import type { World } from '../world.ts';

const PING_TIMEOUT_MS = 300;
const INDIRECT_PROBES = 3;
const MAX_HEALTH_MULTIPLIER = 8;

/** A healthy member, and what it knows about the peer. */
interface Member {
  health: number;
  suspectedSince: Ms;
  readonly accusers: Set<Member>;
}

function startSwim(world: World, values: SettingValues, nodes: number): void {
  const { observer: others, now, between, suspect } = world;
  const shortest = values['lifeguard.suspicionTimeoutMin']!;
  const longest = values['lifeguard.suspicionTimeoutMax']!;
  const maxAccusers = values['lifeguard.maxIndependentSuspicions']!;
  const rng = new Rng(Math.floor(between(0, 2 ** 31)));
  const shuffle = <T>(items: T[]): T[] =>
    items
      .map((item) => ({ item, rank: rng.float() }))
      .sort((a, b) => a.rank - b.rank)
      .map(({ item }) => item);
  const members = Array.from(
    { length: nodes - 1 },
    (): Member => ({ health: 0, suspectedSince: 0, accusers: new Set() }),
  );

  const learn = (member: Member, accusers: Iterable<Member>): void => {
    if (member.accusers.size === 0) member.suspectedSince = now();
    for (const accuser of accusers) if (member.accusers.size < maxAccusers) member.accusers.add(accuser);
  };
  const exchangeGossip = (a: Member, b: Member): void => {
    learn(b, a.accusers);
    learn(a, b.accusers);
  };
  const hasExpired = ({ accusers, suspectedSince }: Member): boolean => {
    const confirmed = Math.log2(accusers.size + 1) / Math.log2(maxAccusers + 1);
    return accusers.size > 0 && now() > suspectedSince + longest - confirmed * (longest - shortest);
  };
  let incarnation = 0;
  const refute = (): void => {
    incarnation++;
    for (const member of members) member.accusers.clear();
  };

  for (const member of members) {
    const helpers = members.filter((other) => other !== member);
    const order = shuffle([...helpers, 'peer' as const]);
    const succeed = (): void => {
      member.health = Math.max(0, member.health - 1);
    };
    const fail = (): void => {
      member.health = Math.min(MAX_HEALTH_MULTIPLIER, member.health + 1);
      learn(member, [member]);
      for (const helper of shuffle(helpers).slice(0, INDIRECT_PROBES)) learn(helper, member.accusers);
      // A refutation raises the peer's incarnation, and answers only the suspicions before that.
      const accused = incarnation;
      sendPing(world, () => accused === incarnation && refute());
    };
    let pings = 0;
    // The period is read before the ping is answered.
    others.every(
      () => values['probeInterval']! * (1 + member.health),
      () => {
        if (hasExpired(member)) suspect();
        const target = order[pings++ % order.length]!;
        if (target !== 'peer') {
          exchangeGossip(member, target);
          return succeed();
        }
        const timeout = others.after(PING_TIMEOUT_MS * (1 + member.health), fail);
        const giveUpAt = now() + PING_TIMEOUT_MS * (1 + member.health);
        sendPing(world, () => {
          timeout.cancel();
          if (now() < giveUpAt) succeed();
        });
      },
    );
  }
}

export default [
  {
    models: ['swift-cluster-membership'],
    otherNodes: 8,
    // The model waits for a second member's own ping, although a request to ping the peer confirms sooner.
    isPessimisticAt: (values) => values['lifeguard.suspicionTimeoutMin']! < values['probeInterval']!,
    start: startSwim,
  },
] satisfies SystemTimers[];
