/**
 * The cases that must end alike in virtual time, live through Toxiproxy and on the kernel network: each fault,
 * with a correct and a broken subject. The subject is `subjects/logged-heartbeat.js`.
 */

export type ParityOutcome =
  | {
      readonly verdict: 'pass' | 'fail';
      /** The lines that each end prints, joined by commas. A line that repeats counts once. */
      readonly server: string;
      readonly client: string;
    }
  /** The rule `no-crash` fails, because this node has thrown an error with this message. */
  | { readonly verdict: 'crash'; readonly node: string; readonly message: string }
  /** The run ends with exit code 64, and an error that contains the message. */
  | { readonly verdict: 'error'; readonly message: string };

type ParityExpectation =
  | { readonly kind: 'same'; readonly outcome: ParityOutcome }
  | {
      readonly kind: 'differs';
      /** What a network does and the proxy does not. It has a row in `docs/reference/connections.md`. */
      readonly reason: string;
      readonly simulated: ParityOutcome;
      readonly live: ParityOutcome;
      readonly kernel: ParityOutcome;
    };

/** The fields of a scenario that differ between the cases. */
interface Phases {
  readonly phases: readonly object[];
  readonly truth?: object;
  readonly thresholds?: object;
}

export interface ParityCase {
  readonly name: string;
  readonly scenario: Phases;
  /** The subject's settings, as `--system` takes them. */
  readonly settings: string;
  readonly expected: ParityExpectation;
}

const RECOVERED = { name: 'recovered', for: '3.5s', expect: [{ trusted: { nodes: 'all', within: '3s' } }] };
/** No beat is under way, because a socket that is closed with unread data sends an RST instead of a FIN. */
const IDLE = 'isIdle=true';
const ONCE = 'reconnects=false';

/** The ends must give up on the `suspected` nodes during the faults. */
function mustDetect(faults: readonly object[], suspected = 'all', within = '3s', length = '4.3s'): Phases {
  const expect = [{ suspected: { nodes: suspected, within } }];
  return { truth: { partitioned: 'suspect' }, phases: [{ name: 'fault', for: length, faults, expect }] };
}

function mustDetectAndRecover(faults: readonly object[], suspected = 'all'): Phases {
  const scenario = mustDetect(faults, suspected);
  return { ...scenario, phases: [...scenario.phases, RECOVERED] };
}

function mustRecover(faults: readonly object[], length: string): Phases {
  return { phases: [{ name: 'fault', for: length, faults }, RECOVERED] };
}

/** The connection must outlast the faults, and the time after them. */
function mustSurvive(faults: readonly object[], length: string, after = '1s'): Phases {
  const phases = [
    { name: 'fault', for: length, faults },
    { name: 'after', for: after, expect: [{ trusted: { nodes: 'all' } }] },
  ];
  return { phases, thresholds: { false_positives: '<= 0' } };
}

function outcome(verdict: 'pass' | 'fail', server: string, client: string): ParityOutcome {
  return { verdict, server, client };
}

type Subject = readonly [settings: string, outcome: ParityOutcome];

function listPair(fault: string, scenario: Phases, correct: Subject, broken: Subject): ParityCase[] {
  return Object.entries({ correct, broken }).map(([subject, [settings, expected]]) => ({
    name: `${fault}-${subject}`,
    scenario,
    settings,
    expected: { kind: 'same', outcome: expected },
  }));
}

const DROP = { fault: 'partition', kind: 'drop' };
const RESET = { fault: 'reset', for: '1ms' };
const HOLD = { fault: 'partition', kind: 'hold' };
const NEVER_CHECKS = 'clientChecks=false,serverChecks=false';
const RIDES_OUT_SILENCE = outcome('pass', 'up, timeout, up', 'up, timeout, handshake timeout, up');
const STAYS_UP = outcome('pass', 'up', 'up');
const MISSES_SILENCE = outcome('fail', 'up', 'up');
const TIMES_OUT = outcome('fail', 'up, timeout', 'up, timeout');

const crash = (node: string, more: object = {}): object => ({ fault: 'crash', node, exact: true, ...more });
const sendFrom = (node: string, traffic: object): object => ({ fault: 'traffic', node, ...traffic });

/** The client has more to send than the link carries in the trial. */
const BACKLOG = [
  { fault: 'bandwidth', from: 'client', to: 'server', kilobytesPerSecond: 8 },
  sendFrom('client', { bytes: 1000, perSecond: 0, burst: 60 }),
];

const AGREEING_CASES: readonly ParityCase[] = [
  ...listPair('drop', mustDetectAndRecover([DROP]), ['', RIDES_OUT_SILENCE], [NEVER_CHECKS, MISSES_SILENCE]),
  ...listPair('hold', mustDetectAndRecover([HOLD]), ['', RIDES_OUT_SILENCE], [NEVER_CHECKS, MISSES_SILENCE]),
  ...listPair(
    'total-loss',
    mustDetectAndRecover([{ fault: 'loss', rate: '100%' }]),
    ['', RIDES_OUT_SILENCE],
    [ONCE, TIMES_OUT],
  ),
  ...listPair(
    'busy-hold',
    mustSurvive([HOLD, sendFrom('server', { bytes: 1, perSecond: 1000 })], '2.5s'),
    ['timeout=4s', STAYS_UP],
    [`timeout=3s,isImpatient=true,${ONCE}`, TIMES_OUT],
  ),
  ...listPair(
    'refuse',
    mustDetectAndRecover([{ fault: 'partition', kind: 'refuse' }]),
    [IDLE, outcome('pass', 'up, ECONNRESET, up', 'up, ECONNRESET, ECONNREFUSED, up')],
    [`${IDLE},${ONCE}`, outcome('fail', 'up, ECONNRESET', 'up, ECONNRESET')],
  ),
  ...listPair(
    'reset',
    mustRecover([RESET], '100ms'),
    [IDLE, outcome('pass', 'up, ECONNRESET, up', 'up, ECONNRESET, up')],
    [`${IDLE},ignoresErrors=true`, { verdict: 'crash', node: 'server', message: 'read ECONNRESET' }],
  ),
  ...listPair(
    'close',
    mustRecover([{ fault: 'close', for: '1s' }], '1s'),
    [IDLE, outcome('pass', 'up, FIN, up', 'up, FIN, up')],
    [`${IDLE},${ONCE}`, outcome('fail', 'up, FIN', 'up, FIN')],
  ),
  ...listPair(
    'hang',
    mustRecover([{ fault: 'hang', for: '3s' }], '3s'),
    ['', RIDES_OUT_SILENCE],
    [ONCE, TIMES_OUT],
  ),
  ...listPair(
    'nat',
    mustSurvive([{ fault: 'forget', idle: '800ms' }], '6s'),
    ['', STAYS_UP],
    [`interval=1400ms,${ONCE}`, TIMES_OUT],
  ),
  ...listPair(
    'idle-timeout',
    mustSurvive([{ fault: 'close', idle: '2s' }], '4s'),
    ['', STAYS_UP],
    [`${IDLE},${ONCE}`, outcome('fail', 'up, FIN', 'up, FIN')],
  ),
  ...listPair(
    'truncated-handshake',
    mustRecover([RESET, { fault: 'truncate', ending: 'close', for: '1s' }], '1s'),
    [IDLE, outcome('pass', 'up, ECONNRESET, up, FIN, up', 'up, ECONNRESET, FIN, up')],
    [`${IDLE},${ONCE}`, outcome('fail', 'up, ECONNRESET', 'up, ECONNRESET')],
  ),
  {
    // The latency is longer than the handshake may take.
    name: 'latency-while-up',
    scenario: mustRecover([RESET, { fault: 'latency', delay: '800ms', whileUp: true }], '3s'),
    settings: IDLE,
    expected: { kind: 'same', outcome: outcome('pass', 'up, ECONNRESET, up', 'up, ECONNRESET, up') },
  },
  ...listPair(
    'server-crash',
    mustDetectAndRecover([crash('server')], 'server'),
    [IDLE, outcome('pass', 'up', 'up, FIN, ECONNREFUSED, up')],
    [`${IDLE},${ONCE}`, outcome('fail', 'up', 'up, FIN')],
  ),
  ...listPair(
    'shutdown',
    mustDetectAndRecover([{ fault: 'shutdown', node: 'server' }], 'server'),
    [IDLE, outcome('pass', 'up', 'up, FIN, ECONNREFUSED, up')],
    [`${IDLE},${ONCE}`, outcome('fail', 'up', 'up, FIN')],
  ),
  {
    name: 'draining-server',
    scenario: mustDetectAndRecover([{ fault: 'shutdown', node: 'server' }], 'server'),
    settings: `${IDLE},drains=true`,
    expected: { kind: 'same', outcome: outcome('pass', 'up, FIN, up', 'up, FIN, ECONNREFUSED, up') },
  },
  ...listPair(
    'host-failure',
    mustDetect([crash('client', { sockets: 'silent' })], 'client'),
    ['', outcome('pass', 'up, timeout', 'up')],
    ['serverChecks=false', outcome('fail', 'up', 'up')],
  ),
  {
    // The client learns of the failure only from the RST with which the restarted host answers its beats.
    name: 'restarted-host',
    scenario: mustDetectAndRecover([crash('server', { sockets: 'silent' })], 'server'),
    settings: `clientChecks=false,${ONCE}`,
    expected: { kind: 'same', outcome: outcome('fail', 'up', 'up, ECONNRESET') },
  },
  ...listPair(
    'pause',
    mustDetectAndRecover([{ fault: 'pause', node: 'client' }], 'client'),
    ['', outcome('pass', 'up, timeout, up', 'up, FIN, up')],
    ['closesGracefully=true', outcome('fail', 'up, timeout, up', 'up, FIN, up')],
  ),
  ...listPair(
    'stall',
    mustSurvive([{ fault: 'stall', node: 'client' }], '3s'),
    ['serverChecks=false', STAYS_UP],
    // The client closes a socket that has unread beats.
    [`serverChecks=false,checksBeforeReading=true,${ONCE}`, outcome('fail', 'up, ECONNRESET', 'up, timeout')],
  ),
  ...listPair(
    'latency',
    mustSurvive([{ fault: 'latency', delay: '2.2s' }], '4s'),
    ['timeout=3s', STAYS_UP],
    [`timeout=3s,isImpatient=true,${ONCE}`, TIMES_OUT],
  ),
  ...listPair(
    'bandwidth',
    mustSurvive(
      [
        { fault: 'bandwidth', from: 'client', to: 'server', kilobytesPerSecond: 10 },
        sendFrom('client', { bytes: 1000, perSecond: 0, burst: 35 }),
      ],
      '5s',
    ),
    ['', STAYS_UP],
    // A socket that is destroyed while data arrives sends a FIN or an RST, whichever the timing decides.
    [
      `onlyBeatsCount=true,closesGracefully=true,clientChecks=false,${ONCE}`,
      outcome('fail', 'up, timeout', 'up, FIN'),
    ],
  ),
  ...listPair(
    'backlog-and-drop',
    mustDetect([...BACKLOG, { ...DROP, at: '400ms' }], 'all', '6s', '6.3s'),
    [ONCE, outcome('pass', 'up, timeout', 'up, timeout')],
    [NEVER_CHECKS, MISSES_SILENCE],
  ),
  {
    name: 'backlog-and-latency',
    scenario: mustSurvive([...BACKLOG, { fault: 'latency', delay: '50ms', at: '500ms', for: '2s' }], '4s'),
    settings: '',
    expected: { kind: 'same', outcome: STAYS_UP },
  },
  {
    // The handshakes of TCP and of the subject take four times the delay, which is more than the subject
    // allows.
    name: 'slow-handshake',
    scenario: {
      phases: [
        {
          name: 'fault',
          for: '3s',
          faults: [
            { fault: 'latency', delay: '450ms' },
            { fault: 'reset', at: '300ms', for: '1ms' },
          ],
          expect: [{ trusted: { nodes: 'server' } }],
        },
      ],
    },
    settings: IDLE,
    expected: {
      kind: 'same',
      outcome: outcome('fail', 'up, ECONNRESET, up, FIN', 'up, ECONNRESET, handshake timeout'),
    },
  },
  ...listPair(
    'clock-jump',
    mustDetect([
      DROP,
      { fault: 'clock-jump', node: 'all', clock: 'wall', direction: 'back', by: '1h', at: '700ms' },
    ]),
    [ONCE, outcome('pass', 'up, timeout', 'up, timeout')],
    ['usesWallClock=true', MISSES_SILENCE],
  ),
];

const DIFFERING_CASES: readonly ParityCase[] = [
  {
    name: 'keepalive',
    scenario: mustDetect([DROP], 'all', '12s', '12s'),
    settings: `${IDLE},usesKeepalive=true,${ONCE}`,
    expected: {
      kind: 'differs',
      reason: 'TCP keepalive detects a dead peer.',
      simulated: outcome('pass', 'up, ETIMEDOUT', 'up, ETIMEDOUT'),
      live: MISSES_SILENCE,
      kernel: outcome('pass', 'up, ETIMEDOUT', 'up, ETIMEDOUT'),
    },
  },
  {
    name: 'connect',
    scenario: mustDetect([DROP]),
    settings: 'printsConnect=true',
    expected: {
      kind: 'differs',
      reason: 'Connecting hangs during an outage.',
      simulated: outcome('pass', 'up, timeout', 'connect, up, timeout, handshake timeout'),
      live: outcome('pass', 'up, timeout', 'connect, up, timeout, connect, handshake timeout, connect'),
      kernel: outcome('pass', 'up, timeout', 'connect, up, timeout, handshake timeout'),
    },
  },
  {
    // The fifth retransmission is lost and the sixth is too late, for any first timeout from 200 to 300 ms.
    name: 'backoff',
    scenario: mustSurvive([DROP], '10s', '3s'),
    settings: `timeout=11300ms,${ONCE}`,
    expected: {
      kind: 'differs',
      reason: 'After an outage, data waits for the next retransmission.',
      simulated: TIMES_OUT,
      live: STAYS_UP,
      kernel: TIMES_OUT,
    },
  },
  {
    name: 'congestion-window',
    scenario: mustSurvive(
      [sendFrom('client', { bytes: 10, perSecond: 200 }), { fault: 'latency', delay: '2s' }],
      '7s',
    ),
    settings: `timeout=3s,clientChecks=false,${ONCE}`,
    expected: {
      kind: 'differs',
      reason: 'When the latency rises suddenly, a busy sender pauses until its acknowledgements arrive.',
      simulated: outcome('fail', 'up, timeout', 'up, FIN'),
      live: STAYS_UP,
      kernel: outcome('fail', 'up, timeout', 'up, FIN'),
    },
  },
  {
    name: 'one-way',
    scenario: mustSurvive([{ ...DROP, from: 'client', to: 'server', ways: 'one' }], '4s'),
    settings: `serverChecks=false,${ONCE}`,
    expected: {
      kind: 'differs',
      reason:
        'An outage in one direction also stalls the other direction, because its acknowledgements are lost.',
      simulated: outcome('fail', 'up', 'up, timeout'),
      live: STAYS_UP,
      kernel: outcome('fail', 'up', 'up, timeout'),
    },
  },
  {
    name: 'backpressure',
    scenario: mustDetect([DROP, sendFrom('client', { bytes: 10_000, perSecond: 20 })]),
    settings: ONCE,
    expected: {
      kind: 'differs',
      reason: 'A sender soon feels backpressure.',
      simulated: outcome('pass', 'up, timeout', 'up, backpressure, timeout'),
      live: outcome('pass', 'up, timeout', 'up, timeout'),
      kernel: outcome('pass', 'up, timeout', 'up, backpressure, timeout'),
    },
  },
  {
    name: 'shared-link',
    scenario: mustSurvive(
      [
        { fault: 'bandwidth', from: 'client', to: 'server', kilobytesPerSecond: 4 },
        sendFrom('client', { bytes: 1, perSecond: 0, burst: 1 }),
      ],
      '4s',
    ),
    settings: `uploadBytes=15000,clientChecks=false,${ONCE}`,
    expected: {
      kind: 'differs',
      reason: 'Connections and acknowledgements share a slow link.',
      simulated: outcome('fail', 'up, timeout', 'up, FIN'),
      live: STAYS_UP,
      kernel: outcome('fail', 'up, timeout', 'up, FIN'),
    },
  },
  {
    name: 'partial-loss',
    scenario: mustSurvive([{ fault: 'loss', rate: '1%' }], '3s'),
    settings: '',
    expected: {
      kind: 'differs',
      reason: 'Single packets are lost, and UDP is affected too.',
      simulated: STAYS_UP,
      live: { verdict: 'error', message: 'Toxiproxy cannot lose single packets' },
      kernel: STAYS_UP,
    },
  },
];

export const PARITY_CASES: readonly ParityCase[] = [...AGREEING_CASES, ...DIFFERING_CASES];
