/** The groups of probes. The probes of a group run at once, in one pair of processes and under one fault. */

import type { KernelProbes, ProbeSide } from './probe-end.ts';
import { ARGUMENT_PROBES, KEEPALIVE_ARGUMENT_PROBES } from './probes/arguments.ts';
import { CUT_PROBES } from './probes/cut.ts';
import { GOODBYE_PROBES } from './probes/goodbyes.ts';
import { buildHealProbes } from './probes/heal.ts';
import { HTTP_PROBES } from './probes/http.ts';
import { LONG_OUTAGE_PROBES } from './probes/long-outage.ts';
import { LOSS_PROBES } from './probes/loss.ts';
import { LOST_REPLY_PROBES } from './probes/lost-replies.ts';
import { ONE_WAY_PROBES } from './probes/one-way.ts';
import { PAUSE_PROBES } from './probes/pause.ts';
import { PING_PONG_PROBES } from './probes/ping-pong.ts';
import { PORT_PROBES } from './probes/ports.ts';
import { RESTART_PROBES } from './probes/restart.ts';
import { SERVER_PAUSE_PROBES } from './probes/server-pause.ts';
import { SHORT_OUTAGE_PROBES } from './probes/short-outage.ts';
import { TCP_PROBES } from './probes/tcp.ts';
import { TIMER_PROBES } from './probes/timers.ts';
import { UDP_PROBES } from './probes/udp.ts';

export const FAULT_START_SECOND = 5;

/** A fault lasts from `FAULT_START_SECOND` to the second `until`. */
export type ProbeFault =
  | { readonly kind: 'none' }
  | {
      readonly kind: 'loss';
      readonly percent: number;
      readonly towards: readonly ProbeSide[];
      readonly until: number;
    }
  | { readonly kind: 'pause'; readonly side: ProbeSide; readonly until: number };

export interface ProbeGroup {
  readonly seconds: number;
  readonly fault: ProbeFault;
  readonly probes: KernelProbes;
}

const NO_FAULT: ProbeFault = { kind: 'none' };
const BOTH_SIDES: readonly ProbeSide[] = ['server', 'client'];

function dropAllUntil(until: number): ProbeFault {
  return { kind: 'loss', percent: 100, towards: BOTH_SIDES, until };
}

export const PROBE_GROUPS: Readonly<Record<string, ProbeGroup>> = {
  calm: {
    seconds: 20,
    fault: NO_FAULT,
    probes: { ...TCP_PROBES, ...HTTP_PROBES, ...UDP_PROBES, ...TIMER_PROBES },
  },
  ports: { seconds: 8, fault: NO_FAULT, probes: PORT_PROBES },
  arguments: { seconds: 8, fault: NO_FAULT, probes: ARGUMENT_PROBES },
  cut: { seconds: 1010, fault: dropAllUntil(1010), probes: CUT_PROBES },
  'cut-arguments': { seconds: 90, fault: dropAllUntil(90), probes: KEEPALIVE_ARGUMENT_PROBES },
  heal8: { seconds: 80, fault: dropAllUntil(13), probes: buildHealProbes(13) },
  heal30: { seconds: 80, fault: dropAllUntil(35), probes: buildHealProbes(35) },
  pause: { seconds: 20, fault: { kind: 'pause', side: 'client', until: 15 }, probes: PAUSE_PROBES },
  'server-pause': {
    seconds: 25,
    fault: { kind: 'pause', side: 'server', until: 15 },
    probes: SERVER_PAUSE_PROBES,
  },
  'one-way': {
    seconds: 30,
    fault: { kind: 'loss', percent: 100, towards: ['server'], until: 30 },
    probes: ONE_WAY_PROBES,
  },
  'short-outage': { seconds: 25, fault: dropAllUntil(8), probes: SHORT_OUTAGE_PROBES },
  'long-outage': { seconds: 45, fault: dropAllUntil(25), probes: LONG_OUTAGE_PROBES },
  'lost-replies': {
    seconds: 25,
    fault: { kind: 'loss', percent: 100, towards: ['client'], until: 12 },
    probes: LOST_REPLY_PROBES,
  },
  goodbyes: { seconds: 8, fault: NO_FAULT, probes: GOODBYE_PROBES },
  restart: { seconds: 8, fault: NO_FAULT, probes: RESTART_PROBES },
  loss: {
    seconds: 606,
    fault: { kind: 'loss', percent: 10, towards: BOTH_SIDES, until: 606 },
    probes: LOSS_PROBES,
  },
  'wire-tcp': { seconds: 23, fault: NO_FAULT, probes: { 'ping-pong': PING_PONG_PROBES.tcp } },
  'wire-tls': { seconds: 23, fault: NO_FAULT, probes: { 'ping-pong': PING_PONG_PROBES.tls } },
  'wire-http2': { seconds: 23, fault: NO_FAULT, probes: { 'ping-pong': PING_PONG_PROBES.http2 } },
  'wire-websocket': { seconds: 23, fault: NO_FAULT, probes: { 'ping-pong': PING_PONG_PROBES.websocket } },
};
