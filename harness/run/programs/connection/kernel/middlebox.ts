/** A load balancer, a proxy or a NAT on a link of the kernel network, which forges packets to end connections. */

import type { Ms } from '../../../../base/model/cluster.ts';
import type { ConnectionEnding, ConnectionFate, MiddleboxAction } from '../../../../base/model/fault.ts';
import type { ConnectionRole } from '../../../../base/watching.ts';
import { isHttpRequest } from '../../event-log/message-labels.ts';
import { MiddleboxMachine, takeFirstHalf } from '../../middlebox-machine.ts';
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
import { scheduleMiddleboxCall } from '../middlebox-clock.ts';
import { type FlowEnd, getOppositeRole, type TcpFlow } from './flow.ts';

/** A judgement call: enough for a program on an idle host to read half a message. */
const TRUNCATION_DELAY_MS: Ms = 10;
/** The first sequence number of a connection that the middlebox accepts. Any would do. */
const FIRST_SEQUENCE = 1000;
const NO_DATA = Buffer.alloc(0);

interface MiddleboxLink {
  listFlows(): TcpFlow[];
  /** Hands a packet to a role's kernel at once, whatever impairs the link. */
  deliver(receiver: ConnectionRole, packet: Buffer): void;
}

export class PacketMiddlebox {
  readonly #link: MiddleboxLink;
  readonly #machine = new MiddleboxMachine<TcpFlow, ConnectionRole>({
    now: () => performance.now(),
    schedule: scheduleMiddleboxCall,
    listConnections: () => this.#link.listFlows(),
    closeIdleConnection: (flow) => {
      const isOpen = BOTH_SENDERS.some((role) => flow.ends[role].hasSocket);
      if (isOpen && flow.fate === undefined) this.endConnections('close', [flow]);
    },
    endOpenConnections: (fate) => this.endConnections(fate),
    hasCarriedHttp: () => this.#hasCarriedHttp,
  });
  /** The sequence number of the FIN that each end was sent. */
  readonly #finSequences = new WeakMap<FlowEnd, number>();
  /** What the first data of a hanging connection gets. */
  readonly #responses = new WeakMap<TcpFlow, Buffer>();
  #hasCarriedHttp = false;

  constructor(link: MiddleboxLink) {
    this.#link = link;
  }

  /** Returns a function that ends the action. */
  start(action: MiddleboxAction, senders: readonly ConnectionRole[]): () => void {
    return this.#machine.start(action, senders);
  }

  endConnections(fate: ConnectionFate, flows: readonly TcpFlow[] = this.#link.listFlows()): void {
    for (const flow of flows) {
      if (flow.fate === 'reset' || (flow.fate === 'close' && fate !== 'reset')) continue;
      flow.fate = fate;
      for (const role of BOTH_SENDERS) this.#announce(fate, role, flow.ends[role]);
    }
  }

  /**
   * Returns true if it has taken a segment that an end is sending.
   * @param isMessage whether the segment has data that is sent for the first time
   */
  intercept(flow: TcpFlow, sender: ConnectionRole, segment: TcpSegment, isMessage: boolean): boolean {
    if (isMessage) this.#hasCarriedHttp ||= isHttpRequest(segment.data);
    // A NAT learns a connection from its SYN.
    if (flow.fate === 'forget' && sender === 'client' && hasTcpFlag(segment, 'syn')) flow.fate = undefined;
    if (flow.fate === undefined) {
      const transmission = hasTcpFlag(segment, 'syn') ? 'opening' : isMessage ? 'message' : 'signal';
      const decision = this.#machine.inspect(flow, sender, transmission);
      if (decision?.kind === 'end') flow.fate = decision.fate;
      else if (decision?.kind === 'truncate') this.#truncate(sender, segment, decision.ending);
      else if (decision?.kind === 'refuse') flow.fate = 'reset';
      else if (decision?.kind === 'respond') {
        flow.fate = 'hang';
        this.#responses.set(flow, decision.response);
      } else decision satisfies undefined;
    }
    if (flow.fate === undefined) return false;
    const response = this.#responses.get(flow);
    if (flow.fate === 'hang' && response && isMessage) this.#respond(flow, segment, response);
    else if (flow.fate !== 'forget' && !hasTcpFlag(segment, 'reset')) this.#answer(flow, sender, segment);
    return true;
  }

  #respond(flow: TcpFlow, request: TcpSegment, data: Buffer): void {
    const { client } = flow.ends;
    const flags = TCP_FLAGS.ack | TCP_FLAGS.push | TCP_FLAGS.fin;
    flow.fate = 'close';
    this.#finSequences.set(client, request.ack + data.length);
    this.#send('client', client, { sequence: request.ack, flags, data });
  }

  #announce(fate: ConnectionFate, role: ConnectionRole, end: FlowEnd): void {
    if (fate === 'reset') this.#sendReset(role, end);
    else if (fate === 'close') this.#provokeAck(role, end);
    // This fails to compile for a new fate, which `intercept`, `#answer` and link.ts must then consider too.
    else fate satisfies 'forget' | 'hang';
  }

  #truncate(sender: ConnectionRole, segment: TcpSegment, ending: ConnectionEnding): void {
    const data = takeFirstHalf(segment.data);
    const flags = TCP_FLAGS.ack | TCP_FLAGS.push;
    this.#link.deliver(getOppositeRole(sender), buildTcpPacket({ ...segment, flags, data }));
    const flows = this.#link.listFlows();
    this.endConnections('forget', flows);
    // An RST discards what the program has not read yet.
    setTimeout(() => this.endConnections(ending, flows), TRUNCATION_DELAY_MS);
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
