/** The entry point of a role's process. It runs the user's server or client, and carries out orders. */
import { setImmediate as nextCheckPhase } from 'node:timers/promises';
import type { Ms } from '../../../base/model.ts';
import { getErrorMessage } from '../../../base/util/errors.ts';
import { importUserModule } from '../../../base/util/modules.ts';
import { signalProcessGroup } from '../../../base/util/process-group.ts';
import { replaceWallClock } from '../wall-clock.ts';
import { createLiveLauncher } from './role-command.ts';
import { type LoadedRole, selectRole } from './role-definition.ts';
import { EventLoopLagMeter } from './role-lag.ts';
import { ListenerWatch } from './role-listening.ts';
import type { MessageFromRole, MessageToRole, RoleAddress, RoleCounters } from './role-messages.ts';
import { RoleRuntime } from './role-runtime.ts';
import { SocketMeter } from './role-sockets.ts';

/** Deep enough to reach the user's frame below those of a library. */
const MAX_STACK_FRAMES = 50;

let wallClockOffset: Ms = 0;
replaceWallClock((readRealClock) => readRealClock() + Math.round(wallClockOffset));
const lag = new EventLoopLagMeter();
// Lag counts from the first socket, because a role may import its library when it starts.
const sockets = new SocketMeter(() => lag.start());
const listeners = new ListenerWatch();
const runtime = new RoleRuntime({
  onEvent(event) {
    lag.start();
    tell({ kind: 'role-event', event });
  },
  onUnmatchedDown: () => tell({ kind: 'unmatched-down' }),
  onFailure: reportFailure,
  runCommand(supervisor) {
    const stopped = supervisor.run(createLiveLauncher(supervisor));
    stopped.then(() => signalProcessGroup(process.pid, 'SIGKILL'), reportFailure);
  },
});
const { connections } = runtime;
/** The functions that stop traffic, by the ID of the order that started it. */
const trafficStoppers = new Map<number, () => void>();
let loaded: LoadedRole | undefined;
let cpuAtStart: NodeJS.CpuUsage | undefined;

function tell(message: MessageFromRole): void {
  // Sending fails only if the harness has died, which ends this process.
  process.send?.(message, () => undefined);
}

function reportFailure(thrown: unknown): void {
  const { code, port, stack } = (thrown ?? {}) as { code?: unknown; port?: unknown; stack?: unknown };
  tell({
    kind: 'role-failed',
    message: getErrorMessage(thrown),
    stack: typeof stack === 'string' ? stack : '',
    takenPort: code === 'EADDRINUSE' ? Number(port) : undefined,
  });
}

async function start(role: LoadedRole, address: RoleAddress): Promise<void> {
  // Until the server is known to listen, only the probe for that can connect.
  connections.isMuted = role.role === 'server';
  await runtime.start(role, address);
  if (role.role === 'server') await listeners.waitFor(address);
  connections.isMuted = false;
  cpuAtStart = process.cpuUsage();
}

function readCounters(): RoleCounters {
  if (typeof loaded?.definition !== 'function' || !cpuAtStart)
    return { bytesSent: 0, writes: 0, bytesReceived: 0, cpuTime: 0, rss: 0, longestLag: lag.longest };
  const { user, system } = process.cpuUsage(cpuAtStart);
  return {
    ...sockets.read(),
    cpuTime: (user + system) / 1000,
    rss: process.memoryUsage.rss(),
    longestLag: lag.longest,
  };
}

async function carryOut({ id, order }: MessageToRole): Promise<void> {
  switch (order.kind) {
    case 'load':
      loaded = selectRole(await importUserModule(order.file), order);
      break;
    case 'start':
      await start(loaded!, order.address);
      break;
    case 'stall':
      // After the check phase, Node.js runs late timers before it reads sockets. That order is the hazard of a
      // stall, and a stall inside a timer would hide it.
      await nextCheckPhase();
      tell({ kind: 'order-began', id });
      lag.block(order.length);
      break;
    case 'step-wall-clock':
      wallClockOffset += order.by;
      break;
    case 'start-traffic':
      trafficStoppers.set(id, connections.startTraffic(order.traffic));
      break;
    case 'stop-traffic':
      trafficStoppers.get(order.startedBy)?.();
      break;
    case 'read-counters':
      await lag.settle();
      break;
  }
  tell({ kind: 'order-done', id, counters: readCounters() });
}

Error.stackTraceLimit = MAX_STACK_FRAMES;
process.on('uncaughtException', (error) => {
  // A program that handles uncaught exceptions itself survives them in production too.
  if (process.listenerCount('uncaughtException') === 1) reportFailure(error);
});
process.on('disconnect', () => signalProcessGroup(process.pid, 'SIGKILL'));
process.on('message', (message: MessageToRole) => void carryOut(message).catch(reportFailure));
