/**
 * Reports the WebSockets of an end that never calls `up()`. It watches their TCP sockets, so it works with any
 * library.
 */
import type { Socket } from 'node:net';
import type { ConnectionRole } from '../../../base/watching.ts';
import { type ConnectionSide, MessageLabeller } from '../event-log/message-labels.ts';
import { type OpenedSocket, OtherHostFilter } from './other-hosts.ts';
import type { ReportedConnections } from './role-connections.ts';
import { tapReads, tapWrites, watchSocketEnd, watchSockets } from './socket-taps.ts';

type Reporter = Pick<ReportedConnections, 'up' | 'down'>;

/** Stands for the request, which a server reads where it cannot be seen. */
const ANY_REQUEST = Buffer.from('GET / HTTP/1.1\r\n\r\n');

/**
 * A connection is up from the answer 101, and down once this end sends a close frame or the socket ends.
 * @param waitsForClose If it returns true, a close frame counts only once the end opens another socket.
 */
export function observeWebSockets(
  role: ConnectionRole,
  reporter: Reporter,
  waitsForClose: () => boolean,
): void {
  const closing: Socket[] = [];
  const hosts = new OtherHostFilter();
  const reportClosing = (): void => {
    for (const socket of closing.splice(0)) reporter.down(socket, 'sent a close frame');
  };
  watchSockets(role, (socket) => {
    reportClosing();
    watchSocket(socket, role, reporter, hosts, () => {
      closing.push(socket);
      if (!waitsForClose()) reportClosing();
    });
  });
}

function watchSocket(
  socket: Socket,
  role: ConnectionRole,
  reporter: Reporter,
  hosts: OtherHostFilter,
  onCloseFrame: () => void,
): void {
  const labeller = new MessageLabeller();
  labeller.label('client', ANY_REQUEST);
  let isUpgraded = false;
  let isUp = false;
  let opened: OpenedSocket | undefined;
  const end = (reason: string): void => {
    opened?.onClosed('other');
    if (isUp) reporter.down(socket, reason);
  };
  const read = (sender: ConnectionSide, bytes: Buffer): void => {
    const { label } = labeller.label(sender, bytes);
    if (label === 'close frame') opened?.onClosed('owner');
    else if (label !== 'pong') opened?.onUsed();
    if (label === 'close frame' && isUp) onCloseFrame();
    if (label !== 'WebSocket upgrade') return;
    isUpgraded = true;
    // connect() would have undone this.
    if (role === 'client') watchWrites();
    opened = hosts.admit(socket, () => {
      isUp = true;
      reporter.up(socket);
    });
  };
  const watchWrites = (): void => tapWrites(socket, (bytes) => read(role, bytes));

  if (role === 'server') watchWrites();
  else
    tapReads(socket, (bytes) => {
      if (!isUpgraded) read('server', bytes);
    });
  watchSocketEnd(socket, end);
}
