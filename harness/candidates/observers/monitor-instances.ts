/** Runs a `monitor` as an observer: the first heartbeat of each life of a peer creates an instance. */
import type { NodeId } from '../../base/model/cluster.ts';
import type { Monitor } from '../../base/monitor.ts';
import { FreshnessFilter } from '../../trace/trace.ts';
import { refuseSharedState } from '../monitors/refusal.ts';
import {
  type ArrivedHeartbeat,
  type InstanceScope,
  type ObserverHost,
  type ObserverSubject,
  type Opinion,
  type RunningObserver,
  readPolledOpinion,
} from './host.ts';

export class MonitorInstances implements RunningObserver {
  readonly takesHeartbeats = true;
  readonly #links: ReadonlyMap<NodeId, MonitoredLink>;

  constructor(subject: ObserverSubject, host: ObserverHost) {
    this.#links = new Map(host.peers.map((peer) => [peer, new MonitoredLink(subject, host, peer)]));
  }

  heartbeat(peer: NodeId, heartbeat: ArrivedHeartbeat): void {
    this.#links.get(peer)!.hear(heartbeat);
  }

  reply(): void {
    // A monitor sends no pings.
  }
}

interface Instance {
  readonly scope: InstanceScope;
  monitor?: Monitor;
  opinion: Opinion;
}

class MonitoredLink {
  readonly #subject: ObserverSubject;
  readonly #host: ObserverHost;
  readonly #peer: NodeId;
  readonly #freshness = new FreshnessFilter();
  #instance: Instance | undefined;
  #published: Opinion = 'suspect';
  /** As in a replay, only the opinion at the end of a heartbeat counts. */
  #isInHeartbeat = false;

  constructor(subject: ObserverSubject, host: ObserverHost, peer: NodeId) {
    this.#subject = subject;
    this.#host = host;
    this.#peer = peer;
  }

  hear({ seq, incarnation, delay }: ArrivedHeartbeat): void {
    const freshness = this.#freshness.judge(incarnation, seq);
    if (freshness === 'stale') return;
    this.#poll();
    this.#isInHeartbeat = true;
    if (freshness === 'restarted' || !this.#instance) this.#replaceInstance();
    const { scope, monitor } = this.#instance!;
    scope.enter();
    const at = performance.now();
    monitor!.heartbeat(at, seq, at - delay);
    this.#isInHeartbeat = false;
    this.#poll();
  }

  #replaceInstance(): void {
    const { definition, params, interval, roundTrip } = this.#subject;
    const { process } = this.#host;
    this.#instance?.scope.close();
    const instance: Instance = { scope: process.openScope(() => this.#poll()), opinion: 'trust' };
    const report = (opinion: Opinion) => (): void => {
      if (!process.admits()) return;
      if (instance.scope.isForeign) process.fail(refuseSharedState());
      else instance.opinion = opinion;
      this.#publish();
    };
    this.#instance = instance;
    instance.scope.enter();
    const events = { suspect: report('suspect'), trust: report('trust') };
    instance.monitor = definition.monitor!(params, { interval, roundTrip, ...events });
    if (typeof instance.monitor?.heartbeat !== 'function')
      throw new TypeError('monitor() must return an object with a heartbeat() method');
  }

  #poll(): void {
    const instance = this.#instance;
    if (instance?.monitor?.isSuspected) instance.opinion = readPolledOpinion(instance.monitor.isSuspected());
    this.#publish();
  }

  #publish(): void {
    const opinion = this.#instance?.opinion ?? 'suspect';
    if (this.#isInHeartbeat || opinion === this.#published) return;
    this.#published = opinion;
    this.#host.think(this.#peer, opinion);
  }
}
