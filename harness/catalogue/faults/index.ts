/** The registry of built-in faults. To add a fault, import it and list it under its name. */
import badGateway from './bad-gateway.ts';
import bandwidth from './bandwidth.ts';
import burstLoss from './burst-loss.ts';
import busy from './busy.ts';
import call from './call.ts';
import clockDrift from './clock-drift.ts';
import clockJump from './clock-jump.ts';
import close from './close.ts';
import crash from './crash.ts';
import cutEvent from './cut-event.ts';
import duplicate from './duplicate.ts';
import flapping from './flapping.ts';
import forget from './forget.ts';
import freeze from './freeze.ts';
import hang from './hang.ts';
import hide from './hide.ts';
import killProcess from './kill-process.ts';
import latency from './latency.ts';
import loss from './loss.ts';
import offline from './offline.ts';
import partition from './partition.ts';
import pause from './pause.ts';
import ramp from './ramp.ts';
import reorder from './reorder.ts';
import reset from './reset.ts';
import shutdown from './shutdown.ts';
import slow from './slow.ts';
import spike from './spike.ts';
import stall from './stall.ts';
import tcpOutage from './tcp-outage.ts';
import traffic from './traffic.ts';
import truncate from './truncate.ts';

/**
 * The built-in faults by name. Use `faults.loss.with({ rate: 0.05 })` in a TypeScript scenario or in a
 * composed fault.
 */
export const faults = {
  latency,
  spike,
  ramp,
  loss,
  'burst-loss': burstLoss,
  partition,
  flapping,
  'tcp-outage': tcpOutage,
  bandwidth,
  reset,
  close,
  hang,
  'bad-gateway': badGateway,
  forget,
  truncate,
  'cut-event': cutEvent,
  duplicate,
  reorder,
  crash,
  shutdown,
  'kill-process': killProcess,
  pause,
  stall,
  busy,
  slow,
  'clock-drift': clockDrift,
  'clock-jump': clockJump,
  traffic,
  call,
  hide,
  freeze,
  offline,
} as const;

export type FaultName = keyof typeof faults;
