/** The link between a client and its server: one Toxiproxy proxy, with faults in both directions. */
import type { ICreateToxicBody, Proxy as ServerProxy } from 'toxiproxy-node-client';
import type { LinkImpairment } from '../../../base/model.ts';
import { DAY } from '../../../base/util/units.ts';
import { combineImpairments } from '../../../catalogue/faults/define.ts';
import type { UndoFault } from '../cluster.ts';
import type { ToxiproxyApiClient } from '../live/toxiproxy/client.ts';

/** Toxiproxy's names for the directions of a proxy: `upstream` carries data from the client to the server. */
export type ProxyStream = 'upstream' | 'downstream';

export const PROXY_STREAMS: readonly ProxyStream[] = ['upstream', 'downstream'];

/** A delay that outlasts any trial. */
const FOREVER_MS = DAY;

interface ProxyAddress {
  readonly name: string;
  /** The port that the client connects to. */
  readonly port: number;
  readonly serverPort: number;
}

type Toxic = ICreateToxicBody<object> & { readonly name: string; readonly toxicity: number };

/**
 * All toxics are added while the proxy is disabled, and are only updated afterwards: adding or removing toxics
 * on an active proxy closes connections and can hang Toxiproxy.
 */
export class DuplexLink {
  readonly #control: ToxiproxyApiClient;
  readonly #address: ProxyAddress;
  readonly #impairments: Record<ProxyStream, Set<LinkImpairment>> = {
    upstream: new Set(),
    downstream: new Set(),
  };
  /** The state of each toxic in Toxiproxy, as JSON. */
  readonly #applied = new Map<string, string>();
  /** Undefined while the link refuses connections. */
  #proxy: ServerProxy | undefined;
  #isClosed = false;
  #lastChange: Promise<unknown> = Promise.resolve();

  constructor(control: ToxiproxyApiClient, address: ProxyAddress) {
    this.#control = control;
    this.#address = address;
  }

  /** Whether a fault holds back all data in at least one direction. */
  get isSilent(): boolean {
    return PROXY_STREAMS.some((stream) => holdsData(this.#combine(stream)));
  }

  open(): Promise<void> {
    return this.#inTurn(() => this.#apply());
  }

  async impair(streams: readonly ProxyStream[], impairment: LinkImpairment): Promise<UndoFault> {
    // Copy the impairment, because two fault events may share one object and the set compares by identity.
    const added = { ...impairment };
    for (const stream of streams) this.#impairments[stream].add(added);
    await (added.reset ? this.reset() : this.#inTurn(() => this.#apply()));
    return () => {
      for (const stream of streams) this.#impairments[stream].delete(added);
      return this.#inTurn(() => this.#apply());
    };
  }

  /** Closes all connections, discards the data in flight, and accepts new connections at once. */
  reset(): Promise<void> {
    return this.#inTurn(async () => {
      await this.#removeProxy();
      await this.#apply();
    });
  }

  close(): Promise<void> {
    this.#isClosed = true;
    return this.#inTurn(() => this.#removeProxy());
  }

  #inTurn(change: () => Promise<void>): Promise<void> {
    const turn = this.#lastChange.then(change);
    this.#lastChange = turn.catch(() => undefined);
    return turn;
  }

  #combine(stream: ProxyStream): LinkImpairment {
    return combineImpairments(this.#impairments[stream]);
  }

  /** Brings the proxy in line with the active impairments. */
  async #apply(): Promise<void> {
    const isRefusing = PROXY_STREAMS.some((stream) => this.#combine(stream).cut === 'refuse');
    if (isRefusing || this.#isClosed) return this.#removeProxy();
    const toxicsByStream = PROXY_STREAMS.map((stream) => listToxics(stream, this.#combine(stream)));
    if (!this.#proxy) return this.#createProxy(toxicsByStream.flat());
    await Promise.all(toxicsByStream.map((toxics) => this.#updateToxics(toxics)));
  }

  /** Skips unchanged toxics, because each update of a latency toxic releases the data that it holds. */
  async #updateToxics(toxics: readonly Toxic[]): Promise<void> {
    for (const toxic of toxics) {
      const state = JSON.stringify(toxic);
      if (this.#applied.get(toxic.name) === state) continue;
      const { toxicity, attributes } = toxic;
      await this.#control.update(this.#address.name, toxic.name, { toxicity, attributes });
      this.#applied.set(toxic.name, state);
    }
  }

  async #createProxy(toxics: readonly Toxic[]): Promise<void> {
    const { name, port, serverPort } = this.#address;
    this.#proxy = await this.#control.client.createProxy({
      name,
      listen: `127.0.0.1:${port}`,
      upstream: `127.0.0.1:${serverPort}`,
      enabled: false,
    });
    for (const toxic of toxics) {
      await this.#proxy.addToxic(toxic);
      this.#applied.set(toxic.name, JSON.stringify(toxic));
    }
    await this.#control.enable(name, true);
  }

  async #removeProxy(): Promise<void> {
    const proxy = this.#proxy;
    this.#proxy = undefined;
    await proxy?.remove();
  }
}

/** TCP retransmits what a network drops, so to an application, total loss looks like data that is held back. */
function holdsData({ cut, loss }: LinkImpairment): boolean {
  return cut === 'hold' || cut === 'drop' || loss === 1;
}

/** Lists the toxics of one direction. A silent link also holds back the closing of a connection. */
function listToxics(stream: ProxyStream, impairment: LinkImpairment): Toxic[] {
  const { delay = 0, jitter = 0, rate } = impairment;
  const isHeld = holdsData(impairment);
  const toxic = (type: string, isActive: boolean, attributes: object): Toxic =>
    ({ name: `${type}-${stream}`, type, stream, toxicity: isActive ? 1 : 0, attributes }) as Toxic;
  // Toxiproxy accepts only whole milliseconds.
  const latency = isHeld
    ? { latency: FOREVER_MS, jitter: 0 }
    : { latency: Math.round(delay), jitter: Math.round(jitter) };
  return [
    toxic('slow_close', isHeld, { delay: FOREVER_MS }),
    toxic('latency', true, latency),
    toxic('bandwidth', rate !== undefined, { rate: rate ?? 1_000_000 }),
  ];
}
