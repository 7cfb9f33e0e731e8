/** Formulas that predict the behaviour of the SWIM protocol. Times are in heartbeat intervals. */

/**
 * Returns SWIM's mean time from a crash until any node first pings the crashed node. The nodes' intervals are
 * not synchronized, and each node pings all others once per round, in random order.
 */
export function predictSwimTimeToFirstPing(nodes: number): number {
  const others = nodes - 1;
  let mean = 0;
  let later = 1;
  for (let ping = 1; ping < 2 * others; ping++) {
    // `chance` is the probability that a node first pings the crashed node in the `ping`-th interval after
    // the crash. That can take up to two rounds through all peers, because the node may have pinged the
    // crashed node just before the crash.
    const missed = Math.max(0, ping - others);
    const chance =
      (ping <= others
        ? 1 - (ping * (ping - 1)) / 2 / others ** 2
        : ((others - missed) * (others - missed + 1)) / 2 / others ** 2) / others;
    const after = later - chance;
    mean += (later ** nodes - Math.max(0, after) ** nodes) / (chance * nodes);
    later = after;
  }
  return mean;
}

/** Returns SWIM's mean time from a crash until one particular node pings the crashed node. */
export function predictSwimTimeToPingByGivenNode(nodes: number): number {
  const others = nodes - 1;
  return (7 * others ** 2 - 1) / (12 * others);
}

/**
 * Returns the probability that, in one SWIM interval, at least one node declares a given live node dead. Each
 * message arrives with probability `q`, and `helpers` is the number of indirect pings.
 */
export function predictSwimFalsePositiveProbability(nodes: number, q: number, helpers: number): number {
  const perProbe = (1 - q ** 2) * (1 - q ** 4) ** helpers;
  return 1 - (1 - perProbe / (nodes - 1)) ** (nodes - 1);
}
