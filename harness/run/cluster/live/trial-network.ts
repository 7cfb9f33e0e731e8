/** Opens the links of a live trial: a proxy for each, and behind it a delay line if the plan needs one. */

import { causesRetransmissions, getCrashedNode } from '../../../base/effects.ts';
import {
  type ClusterCapability,
  type Link,
  linkName,
  type NodeId,
  type Transport,
} from '../../../base/model/cluster.ts';
import { listCarryingLinks } from '../../../base/model/exchange.ts';
import type { TrialPlan } from '../../../base/model/trial-plan.ts';
import { findSteadyInterval } from '../../../base/pattern-interval.ts';
import { Rng } from '../../../base/stats/random.ts';
import { splitHeartbeatLoss } from '../../../catalogue/faults/combine.ts';
import {
  findFaultInteractions,
  groupImpairmentsByLink,
  type PlannedImpairment,
} from '../../../catalogue/faults/interactions.ts';
import { listRequiredCapabilities } from '../capabilities.ts';
import type { HeartbeatDelayLine } from './delay-line.ts';
import type { NetworkEngine, NetworkLink, OpenLinkRequest } from './network.ts';
import type { PortPool } from './ports.ts';
import type { CallRelay, RelayThread } from './relay-handle.ts';

/**
 * The impairments that a delay line applies in place of its proxy. It also applies the losses that TCP
 * retransmits.
 */
const DELAY_LINE_CAPABILITIES: ReadonlySet<ClusterCapability> = new Set(['delay', 'hold', 'bandwidth']);

export interface NetworkResources {
  readonly engine: NetworkEngine;
  readonly ports: PortPool;
  /** Returns the thread that runs the delay lines. */
  getRelays(): RelayThread<HeartbeatDelayLine>;
}

export interface TrialNetwork {
  /** The port that each observer, and each peer that is pinged, listens on. */
  readonly listens: ReadonlyMap<NodeId, number>;
  readonly links: readonly { link: Link; network: NetworkLink }[];
  /** Tells the delay lines when time 0 is, as a reading of `process.hrtime.bigint()`. */
  start(origin: bigint): Promise<void>;
  /** Removes the links and frees all ports. */
  close(): Promise<void>;
}

export async function openTrialNetwork(plan: TrialPlan, resources: NetworkResources): Promise<TrialNetwork> {
  const { engine, ports, getRelays } = resources;
  const { faultEvents, scenario, seed, trialIndex } = plan;
  const links = listCarryingLinks(scenario.heartbeat, plan.links);
  const { transport } = scenario.heartbeat;
  const impairmentsByLink = groupImpairmentsByLink(faultEvents);
  const crashedNodes = new Set(faultEvents.map(({ effect }) => getCrashedNode(effect)));
  const listens = new Map<NodeId, number>();
  const lines = new Map<Link, CallRelay<HeartbeatDelayLine>>();
  const release = async (): Promise<void> => {
    await Promise.allSettled([...lines.values()].map((line) => line('close')));
    for (const port of listens.values()) ports.giveBack(port);
  };
  const prepareLink = async (link: Link): Promise<OpenLinkRequest> => {
    const name = linkName(link);
    const planned = impairmentsByLink.get(name) ?? [];
    const needs = collectCapabilities(planned);
    if (crashedNodes.has(link.from)) needs.add('kill');
    const request = { name, upstream: listens.get(link.to)!, transport, needs };
    if (!needsDelayLine(planned, transport)) return request;
    const line = getRelays().addLink();
    lines.set(link, line);
    const lineSeed = new Rng(seed, 'network', trialIndex, name).float();
    const upstream = await line('open', request.upstream, lineSeed, transport, findSteadyInterval(plan));
    return {
      ...request,
      upstream,
      needs: new Set([...needs].filter((need) => !DELAY_LINE_CAPABILITIES.has(need))),
    };
  };
  try {
    for (const { to } of links) if (!listens.has(to)) listens.set(to, await ports.take());
    const proxies = await engine.open(await Promise.all(links.map(prepareLink)));
    return {
      listens,
      links: links.map((link, i) => ({
        link,
        network: withDelayLine(proxies.links[i]!, lines.get(link), transport),
      })),
      start: async (origin) =>
        void (await Promise.all([...lines.values()].map((line) => line('start', origin)))),
      close: () => proxies.close().then(release),
    };
  } catch (error) {
    await release();
    throw error;
  }
}

function needsDelayLine(planned: readonly PlannedImpairment[], transport: Transport): boolean {
  return (
    planned.some(({ impairment }) => impairment.draws || causesRetransmissions(impairment, transport)) ||
    findFaultInteractions(planned).some((found) => found !== 'wait-with-reset' || transport === 'stream')
  );
}

function collectCapabilities(planned: readonly PlannedImpairment[]): Set<ClusterCapability> {
  return new Set(
    planned.flatMap(({ impairment }) =>
      listRequiredCapabilities({ kind: 'impairment', links: [], impairment }),
    ),
  );
}

/** The proxy of a link with a delay line lacks the toxics for what the line does, and so ignores it. */
function withDelayLine(
  proxy: NetworkLink,
  line: CallRelay<HeartbeatDelayLine> | undefined,
  transport: Transport,
): NetworkLink {
  if (!line) return proxy;
  return {
    port: proxy.port,
    set: async (impairment) => {
      const ofProxy = { ...impairment, loss: splitHeartbeatLoss(impairment, transport).discarded };
      await Promise.all([line('set', impairment), proxy.set(ofProxy)]);
    },
    hideEnd: (hidden) => proxy.hideEnd(hidden),
  };
}
