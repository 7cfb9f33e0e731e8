/** Reads the ports from the value that an end passes to `up()`. The client's port identifies a connection. */

/** Where libraries keep the socket: `_socket` in ws, and `request.socket` in socket.io and `node:http`. */
const SOCKET_KEYS = ['_socket', 'socket', 'request'];
const MAX_DEPTH = 3;
/** Matches `4711`, `127.0.0.1:4711`, and Python's `('127.0.0.1', 4711)`. */
const ADDRESS_PORT = /(?:^|:|, )(\d{1,5})\)?$/;

/** Returns undefined unless the value is a port, an address, a socket or a known wrapper of a socket. */
export function readRemotePort(connection: unknown): number | undefined {
  if (typeof connection !== 'string' && typeof connection !== 'number')
    return findSocketPort(connection, 'remotePort', 0);
  const match = ADDRESS_PORT.exec(String(connection));
  return match ? Number(match[1]) : undefined;
}

/** Returns undefined unless the value is a socket or a known wrapper of one. */
export function readLocalPort(connection: unknown): number | undefined {
  return findSocketPort(connection, 'localPort', 0);
}

function findSocketPort(value: unknown, name: 'localPort' | 'remotePort', depth: number): number | undefined {
  if (typeof value !== 'object' || value === null || depth > MAX_DEPTH) return undefined;
  const port = readProperty(value, name);
  if (typeof port === 'number') return port;
  for (const key of SOCKET_KEYS) {
    const found = findSocketPort(readProperty(value, key), name, depth + 1);
    if (found !== undefined) return found;
  }
  return undefined;
}

/** A getter of the user's code may throw, for example after its connection has closed. */
function readProperty(value: object, key: string): unknown {
  try {
    return Reflect.get(value, key);
  } catch {
    return undefined;
  }
}
