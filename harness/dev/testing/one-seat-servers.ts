/** Servers with one session: what each does to a second connection, its option and its code, and the diagnoses. */
export const ONE_SEAT_SERVERS = [
  ['refuses the handshake', 'verifyClient: () => !seat', '', ['old-connection-held']],
  ['closes the new socket', '', 'if (seat) return socket.close();', ['old-connection-held']],
  ['replaces the old socket', '', 'seat?.terminate();', []],
] as const;
