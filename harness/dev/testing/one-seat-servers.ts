/**
 * Servers that allow only one session. Each row has what the server does with a second connection, the server
 * option and the code that do it, and the expected diagnoses.
 */
export const ONE_SEAT_SERVERS = [
  ['refuses the handshake', 'verifyClient: () => !seat', '', ['old-connection-held']],
  ['closes the new socket', '', 'if (seat) return socket.close();', ['old-connection-held']],
  ['replaces the old socket', '', 'seat?.terminate();', []],
] as const;
