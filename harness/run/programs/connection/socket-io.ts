/** Recognises socket.io, which no built-in peer speaks, and says how the user's packages supply the other end. */
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import type { Server } from 'node:net';
import type { ConnectionEndName, ConnectionSetup } from '../../../base/model/connection.ts';
import type { OpeningStep } from './opening.ts';
import { SWITCHING_PROTOCOLS } from './opening-observer.ts';
import type { StartupProblem } from './role-errors.ts';

/** The option that Engine.IO reads in its listener of `upgrade`. As a property, it survives minifying. */
const ENGINE_IO_OPTION = 'destroyUpgrade';

/** By the end that is missing. docs/applications.md has the same lines. */
const PROBLEMS: Readonly<Record<ConnectionEndName, StartupProblem>> = {
  server: {
    cause: 'the client speaks socket.io, and the built-in server does not',
    fix: "install socket.io, and add this line:\nexport const server = async ({ port }) => void new (await import('socket.io')).Server(port).of(/.*/);",
  },
  client: {
    cause: 'the server speaks socket.io, and the built-in client does not',
    fix: "export the `path` of a plain WebSocket if it has one; otherwise install socket.io-client, and add this line:\nexport const client = async () => void (await import('socket.io-client')).io('ws://localhost');",
  },
};

/** Engine.IO does not answer a handshake on another path, so only the server's process can tell. */
export function watchForEngineIoServer(report: (step: OpeningStep) => void): void {
  const inspect = (message: unknown): void => {
    const { server } = (message as { socket: { server?: Server } }).socket;
    const listeners = server?.listeners('upgrade') ?? [];
    if (listeners.length === 0) return;
    unsubscribe('net.server.socket', inspect);
    if (listeners.some((listener) => String(listener).includes(ENGINE_IO_OPTION)))
      report({ kind: 'engine.io-server' });
  };
  subscribe('net.server.socket', inspect);
}

/** Explains why the ends are not connected, if the user's end speaks socket.io to a built-in peer. */
export function explainIfSocketIo(
  steps: readonly OpeningStep[],
  { builtInPeer }: ConnectionSetup = {},
): StartupProblem | undefined {
  const isSocketIo = steps.some(
    (step) => step.kind === 'engine.io-server' || (step.kind === 'request' && step.protocol === 'engine.io'),
  );
  return builtInPeer && isSocketIo ? PROBLEMS[builtInPeer] : undefined;
}

/** Whether the observed WebSocket is one of socket.io, and the file gives the built-in peer nothing to say on it. */
export function awaitsSocketIoHandshake(
  steps: readonly OpeningStep[],
  { protocol, observed }: ConnectionSetup = {},
): boolean {
  if (!protocol || !observed || protocol.greeting === 'exported' || protocol.answer === 'exported')
    return false;
  return steps.some(
    (step) => step.kind === 'request' && step.protocol === 'engine.io' && step.status === SWITCHING_PROTOCOLS,
  );
}
