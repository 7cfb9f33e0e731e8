/** The probes whose events in virtual time differ from those on Linux. */

interface KnownDifference {
  readonly reason: string;
  readonly simulated: readonly string[];
}

export const KNOWN_DIFFERENCES: Readonly<Record<string, KnownDifference>> = {
  'calm/bound-to-loopback': {
    reason: 'Other nodes reach 127.0.0.1 on purpose, as the proxy of a live connection test does.',
    simulated: ['client 1 connect', 'client 1 end', 'client 1 finish', 'client 1 close false'],
  },
  'calm/h2-ping-goaway': {
    reason: 'The client on Linux reports a second GOAWAY before it closes. The cause is not known.',
    simulated: ['client 3 ping ok', 'client 4 goaway', 'client 4 close'],
  },
  'server-pause/reset-before-accept': {
    reason:
      'The address of the peer can still be read after a reset. flatline needs it to identify a client.',
    simulated: [
      'server 15 connection from ::ffff:10.0.0.2',
      'server 15 data hello',
      'server 15 error read ECONNRESET',
      'server 15 close true',
    ],
  },
  'server-pause/backlog-overflows': {
    reason: 'The queue of a listener never overflows.',
    simulated: [
      'client 6 connect of second 6',
      'client 6.5 connect of second 6.5',
      'client 7 connect of second 7',
    ],
  },
  'short-outage/heartbeats-arrive-together': {
    reason: 'The retransmission carries three heartbeats, and on Linux four arrive at once.',
    simulated: ['server 8.7 60 bytes at once'],
  },
};
