/** A load balancer, a proxy or a NAT on a link of the kernel network, which forges packets to end connections. */
import type { MiddleboxAction, Ms } from '../../../../base/model.ts';
import type { ConnectionRole } from '../../../../catalogue/systems/connection/define.ts';
import { buildRawResetReply } from '../../real/refusal.ts';
import {
  buildTcpPacket,
  getSegmentEnd,
  hasTcpFlag,
  subtractSequences,
  TCP_FLAGS,
  type TcpSegment,
} from '../../real/tcp-segment.ts';
import { BOTH_SENDERS } from '../client-link.ts';
import { type FlowEnd, type FlowFate, getOppositeRole, type TcpFlow } from './flow.ts';

/** A judgement call: enough for a program on an idle host to read half a message. */
const TRUNCATION_DELAY_MS: Ms = 10;
/** The first sequence number of a connection that the middlebox accepts. Any would do. */
const FIRST_SEQUENCE = 1000;
const NO_DATA = Buffer.alloc(0);

interface RunningAction {
  readonly action: MiddleboxAction;
  /** The roles whose messages may be truncated. */
  readonly senders: readonly ConnectionRole[];
  readonly since: Ms;
  passedMessages: number;
}

interface MiddleboxLink {
  listFlows(): TcpFlow[];
  /** Hands a packet to a role's kernel at once, whatever impairs the link. */
  deliver(receiver: ConnectionRole, packet: Buffer): void;
}

export class PacketMiddlebox {
  readonly #link: MiddleboxLink;
  readonly #running = new Set<RunningAction>();
  readonly #lastPacketAt = new WeakMap<TcpFlow, Ms>();
  /** The sequence number of the FIN that each end was sent. */
  readonly #finSequences = new WeakMap<FlowEnd, number>();

  constructor(link: MiddleboxLink) {
    this.#link = link;
  }

  /** Returns a function that ends the action. */
  start(action: MiddleboxAction, senders: readonly ConnectionRole[]): () => void {
    const running = { action, senders, since: performance.now(), passedMessages: 0 };
    this.#running.add(running);
    if (action.does !== 'expire' && action.does !== 'truncate') this.endConnections(action.does);
    return () => {
      if (this.#running.delete(running) && action.does === 'truncate') this.endConnections(action.ending);
    };
  }

  endConnections(fate: FlowFate, flows: readonly TcpFlow[] = this.#link.listFlows()): void {
    for (const flow of flows) {
      if (flow.fate === 'reset' || (flow.fate === 'close' && fate !== 'reset')) continue;
      flow.fate = fate;
      for (const role of BOTH_SENDERS) {
        if (fate === 'reset') this.#sendReset(role, flow.ends[role]);
        else if (fate === 'close') this.#provokeAck(role, flow.ends[role]);
      }
    }
  }

  /**
   * Returns true if it has taken a segment that an end is sending.
   * @param isMessage whether the segment has data that is sent for the first time
   */
  intercept(flow: TcpFlow, sender: ConnectionRole, segment: TcpSegment, isMessage: boolean): boolean {
    // A NAT learns a connection from its SYN.
    if (flow.fate === 'forget' && sender === 'client' && hasTcpFlag(segment, 'syn')) flow.fate = undefined;
    for (const running of this.#running) {
      if (flow.fate === undefined) this.#apply(running, flow, sender, segment, isMessage);
    }
    this.#lastPacketAt.set(flow, performance.now());
    if (flow.fate === undefined) return false;
    if (flow.fate !== 'forget' && !hasTcpFlag(segment, 'reset')) this.#answer(flow, sender, segment);
    return true;
  }

  #apply(
    running: RunningAction,
    flow: TcpFlow,
    sender: ConnectionRole,
    segment: TcpSegment,
    isMessage: boolean,
  ): void {
    const { action, senders, since } = running;
    if (action.does === 'close' || action.does === 'hang') flow.fate = action.does;
    else if (action.does === 'expire') {
      const idleTime = performance.now() - Math.max(since, this.#lastPacketAt.get(flow) ?? Infinity);
      if (idleTime > action.idle && !hasTcpFlag(segment, 'syn')) flow.fate = 'forget';
    } else if (action.does === 'truncate' && isMessage && senders.includes(sender)) {
      if (running.passedMessages++ < (action.skip ?? 0)) return;
      this.#running.delete(running);
      const data = segment.data.subarray(0, Math.ceil(segment.data.length / 2));
      const flags = TCP_FLAGS.ack | TCP_FLAGS.push;
      this.#link.deliver(getOppositeRole(sender), buildTcpPacket({ ...segment, flags, data }));
      const flows = this.#link.listFlows();
      this.endConnections('forget', flows);
      // An RST discards what the program has not read yet.
      setTimeout(() => this.endConnections(action.ending, flows), TRUNCATION_DELAY_MS);
    }
  }

  /** Answers in place of the peer, as a kernel does whose program discards all input. */
  #answer({ fate, ends }: TcpFlow, sender: ConnectionRole, segment: TcpSegment): void {
    const end = ends[sender];
    const isSyn = hasTcpFlag(segment, 'syn');
    if (fate === 'reset' || (isSyn && sender === 'server')) {
      this.#link.deliver(sender, buildRawResetReply(segment));
      return;
    }
    if (isSyn) {
      this.#send(sender, end, { sequence: FIRST_SEQUENCE, flags: TCP_FLAGS.syn | TCP_FLAGS.ack });
      return;
    }
    const isFirstFin = fate === 'close' && !this.#finSequences.has(end);
    if (isFirstFin) this.#finSequences.set(end, segment.ack);
    const isKeepalive = subtractSequences(segment.sequence, end.nextToSend ?? 0) < 0;
    if (!isFirstFin && !isKeepalive && getSegmentEnd(segment) === segment.sequence) return;
    const lacksFin = this.#finSequences.get(end) === segment.ack;
    this.#send(sender, end, { sequence: segment.ack, flags: TCP_FLAGS.ack | (lacksFin ? TCP_FLAGS.fin : 0) });
  }

  /**
   * An RST counts only at the exact sequence number. If it misses, the kernel answers with an ACK (RFC 5961),
   * and the RST in reply to that one hits.
   */
  #sendReset(role: ConnectionRole, end: FlowEnd): void {
    if (end.state === 'unconnected') return;
    this.#send(role, end, { sequence: end.nextToReceive ?? 0, flags: TCP_FLAGS.reset | TCP_FLAGS.ack });
  }

  /** A kernel acknowledges an old byte at once, which tells the sequence number that the FIN must have. */
  #provokeAck(role: ConnectionRole, end: FlowEnd): void {
    const sequence = end.acknowledged ?? end.nextToReceive;
    if (sequence !== undefined)
      this.#send(role, end, { sequence: sequence - 1, flags: TCP_FLAGS.ack, data: Buffer.alloc(1) });
  }

  #send(
    role: ConnectionRole,
    { address, peerAddress, nextToSend = 0 }: FlowEnd,
    { sequence, flags, data = NO_DATA }: { sequence: number; flags: number; data?: Buffer },
  ): void {
    const segment = { from: peerAddress, to: address, sequence, ack: nextToSend, flags, data };
    this.#link.deliver(role, buildTcpPacket(segment));
  }
}
