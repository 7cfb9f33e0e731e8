/**
 * The link between a client and its server: one Toxiproxy proxy between two relays, with faults in both
 * directions.
 */
import { randomUUID } from 'node:crypto';
import type { ICreateToxicBody, Proxy as ServerProxy } from 'toxiproxy-node-client';
import type { Ms } from '../../../base/model/cluster.ts';
import type { LinkImpairment } from '../../../base/model/fault.ts';
import type { ConnectionRole } from '../../../base/watching.ts';
import {
  type CombinedImpairment,
  combineForHandshakes,
  combineImpairments,
} from '../../../catalogue/faults/combine.ts';
import {
  type FaultInteraction,
  findFaultInteractions,
  type PlannedImpairment,
} from '../../../catalogue/faults/interactions.ts';
import type { UndoFault } from '../../cluster/cluster.ts';
import type { CallRelay } from '../../cluster/live/relay-handle.ts';
import type { ToxiproxyApiClient } from '../../cluster/live/toxiproxy/client.ts';
import { Semaphore } from '../../cluster/semaphore.ts';
import { BOTH_SENDERS, type ByRole, type ClientLink, type LinkReading } from './client-link.ts';
import type { LinkObservation } from './link-watch.ts';
import type { LinkPorts, LinkRelay } from './relay/link-relay.ts';
import type { StreamCondition } from './relay/stream.ts';
import { filterKeepaliveSockets } from './socket-table.ts';

/** Toxiproxy's name for the direction in which each role sends. */
const PROXY_STREAM_BY_SENDER = { client: 'upstream', server: 'downstream' } as const;

/** The relay in front of the proxy handles all interactions with a partition. */
const DELAY_LINE_INTERACTIONS: ReadonlySet<FaultInteraction> = new Set([
  'delay-changes',
  'jitters-overlap',
  'delay-with-bandwidth',
]);

type Toxic = ICreateToxicBody<object> & { readonly name: string; readonly toxicity: number };

/**
 * All toxics are added before the first connection, and are only updated afterwards: adding or removing
 * toxics on an active proxy closes connections and can hang Toxiproxy. No toxic holds data during a
 * partition, because a toxic cannot be updated while the one after it has 1024 writes queued.
 */
export class ProxyLink implements ClientLink {
  readonly #relay: CallRelay<LinkRelay>;
  /** Whether a delay line takes the place of the latency toxic, for what each role sends. */
  readonly #hasDelayLine: ByRole<boolean>;
  readonly #control: ToxiproxyApiClient;
  readonly #name = `flatline-${randomUUID().slice(0, 8)}`;
  /** The impairments of what each role sends. */
  readonly #impairments: Record<ConnectionRole, Set<LinkImpairment>> = {
    client: new Set(),
    server: new Set(),
  };
  /** The state of each toxic in Toxiproxy, as JSON. */
  readonly #applied = new Map<string, string>();
  /**
   * The proxy and the relay have a lock each, so that a slow answer of Toxiproxy cannot delay a partition.
   */
  readonly #proxyLock = new Semaphore(1);
  readonly #relayLock = new Semaphore(1);
  #proxy: ServerProxy | undefined;
  #isServerListening = false;
  #impairmentCount = 0;

  /** @param planned the impairments that the trial plans for what each role sends */
  constructor(
    control: ToxiproxyApiClient,
    relay: CallRelay<LinkRelay>,
    planned: ByRole<readonly PlannedImpairment[]>,
  ) {
    this.#hasDelayLine = { client: needsDelayLine(planned.client), server: needsDelayLine(planned.server) };
    this.#control = control;
    this.#relay = relay;
  }

  /** True while a fault holds back all data in at least one direction. */
  get acceptsWhileSilent(): boolean {
    return BOTH_SENDERS.some((sender) => holdsData(this.#combine(sender)));
  }

  open(ports: LinkPorts, keepsPayloads: boolean, seed: number): Promise<void> {
    const opened = this.#relayLock.use(1, () => this.#relay('open', ports, keepsPayloads, seed));
    return this.#proxyLock.use(1, async () => {
      this.#proxy = await this.#control.client.createProxy({
        name: this.#name,
        listen: `127.0.0.1:${ports.proxy}`,
        upstream: `127.0.0.1:${await opened}`,
      });
      for (const toxic of BOTH_SENDERS.flatMap((sender) => listToxics(sender, {}))) {
        await this.#proxy.addToxic(toxic);
        this.#applied.set(toxic.name, JSON.stringify(toxic));
      }
    });
  }

  setServerListening(isListening: boolean): Promise<void> {
    this.#isServerListening = isListening;
    return this.#updateRelay();
  }

  async impair(senders: readonly ConnectionRole[], impairment: LinkImpairment): Promise<UndoFault> {
    // Copy the impairment, because two fault events may share one object and the set compares by identity.
    const added = { ...impairment };
    for (const sender of senders) this.#impairments[sender].add(added);
    const { reset, middlebox } = added;
    const id = this.#impairmentCount++;
    await Promise.all([
      reset && this.#relay('reset'),
      middlebox && this.#relay('startMiddlebox', id, middlebox, senders),
      this.#apply(),
    ]);
    return async () => {
      for (const sender of senders) this.#impairments[sender].delete(added);
      await Promise.all([middlebox && this.#relay('stopMiddlebox', id), this.#apply()]);
    };
  }

  forget(role: ConnectionRole): Promise<void> {
    return this.#relay('forget', role);
  }

  findPortUse(port: number): Promise<Ms | undefined> {
    return this.#relay('findPortUse', port);
  }

  read(): Promise<LinkReading> {
    return this.#relay('read');
  }

  takeObservations(): Promise<LinkObservation[]> {
    return this.#relay('takeObservations');
  }

  async listHiddenKeepalives(): Promise<ConnectionRole[]> {
    const sockets = await filterKeepaliveSockets(await this.#relay('listProgramSockets'));
    return sockets.map(({ role }) => role);
  }

  async close(): Promise<void> {
    try {
      await this.#proxyLock.use(1, async () => this.#proxy?.remove());
    } finally {
      await this.#relayLock.use(1, () => this.#relay('close'));
    }
  }

  #combine(sender: ConnectionRole): CombinedImpairment {
    return combineImpairments(this.#impairments[sender]);
  }

  async #apply(): Promise<void> {
    const updateProxy = (): Promise<unknown> =>
      Promise.all(BOTH_SENDERS.map((sender) => this.#updateToxics(sender)));
    await Promise.all([this.#updateRelay(), this.#proxyLock.use(1, updateProxy)]);
  }

  #updateRelay(): Promise<void> {
    return this.#relayLock.use(1, () =>
      this.#relay('setCondition', {
        streams: {
          client: this.#getStreamCondition('client'),
          server: this.#getStreamCondition('server'),
        },
        isRefusing: BOTH_SENDERS.some((sender) => this.#combine(sender).cut === 'refuse'),
        isServerListening: this.#isServerListening,
      }),
    );
  }

  #getStreamCondition(sender: ConnectionRole): StreamCondition {
    const impairment = this.#combine(sender);
    const { cut: _cut, loss: _loss, rate, reset: _reset, ...delays } = impairment;
    const hasDelayLine = this.#hasDelayLine[sender];
    return {
      isHeld: holdsData(impairment),
      proxyDelay: hasDelayLine ? 0 : (delays.delay ?? 0),
      lineDelay: hasDelayLine ? delays : undefined,
      handshakeDelay: combineForHandshakes(this.#impairments[sender]),
      // A kilobyte per second is a byte per millisecond.
      bytesPerMs: rate,
    };
  }

  /**
   * Skips unchanged toxics, because each update of a latency toxic releases the write that it is delaying.
   */
  async #updateToxics(sender: ConnectionRole): Promise<void> {
    const impairment = this.#combine(sender);
    const ofProxy = this.#hasDelayLine[sender] ? { ...impairment, delay: 0, jitter: 0 } : impairment;
    for (const toxic of listToxics(sender, ofProxy)) {
      const state = JSON.stringify(toxic);
      if (this.#applied.get(toxic.name) === state) continue;
      const { toxicity, attributes } = toxic;
      await this.#control.update(this.#name, toxic.name, { toxicity, attributes });
      this.#applied.set(toxic.name, state);
    }
  }
}

/**
 * TCP retransmits what a network drops, so to an application, total loss looks like data that is held back.
 */
function holdsData({ cut, loss }: LinkImpairment): boolean {
  return cut === 'hold' || cut === 'drop' || loss === 1;
}

function needsDelayLine(planned: readonly PlannedImpairment[]): boolean {
  return (
    planned.some(({ impairment }) => impairment.draws) ||
    findFaultInteractions(planned).some((interaction) => DELAY_LINE_INTERACTIONS.has(interaction))
  );
}

function listToxics(sender: ConnectionRole, { delay = 0, jitter = 0, rate }: LinkImpairment): Toxic[] {
  const stream = PROXY_STREAM_BY_SENDER[sender];
  const toxic = (type: string, isActive: boolean, attributes: object): Toxic =>
    ({ name: `${type}-${stream}`, type, stream, toxicity: isActive ? 1 : 0, attributes }) as Toxic;
  return [
    // Toxiproxy accepts only whole milliseconds.
    toxic('latency', true, { latency: Math.round(delay), jitter: Math.round(jitter) }),
    toxic('bandwidth', rate !== undefined, { rate: rate ?? 1_000_000 }),
  ];
}
