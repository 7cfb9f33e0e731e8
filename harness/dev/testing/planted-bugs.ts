/** One planted bug for each rule of diagnosis, as edits of `subjects/deadline-heartbeat.js`. */
import type { DiagnosisRule } from '../../base/result/failure.ts';

export interface PlantedBug {
  readonly name: string;
  /** A built-in scenario, or the fields of another. */
  readonly scenario: string | object;
  readonly edits: readonly (readonly [healthy: string, broken: string])[];
  /** Undefined if no rule may apply. */
  readonly rule: DiagnosisRule | undefined;
  /** A part of the line that the failure must name. Undefined if it must name none. */
  readonly line: string | undefined;
  /** Set if the scenario takes too long in real time, or needs what the proxy cannot imitate. */
  readonly isSimulatedOnly?: true;
  /** Absent if another bug gets the same advice. */
  readonly repair?: Repair;
}

/** What a reader does who follows the `fix` of the diagnosis literally. */
interface Repair {
  /** The part of the fix that is followed. */
  readonly advice: string;
  /** Each replaces all its occurrences in the broken source. `undo` if the advice leads to the healthy one. */
  readonly edits: readonly (readonly [broken: string, repaired: string])[] | 'undo';
  /** Further built-in scenarios, in which a careless repair would fail. */
  readonly alsoPasses?: readonly string[];
}

const SET_DEADLINE = 'const deadline = setTimeout(expire, interval + timeout);';
const SET_BEATS = "const beats = setInterval(() => send('beat'), interval);";
const REFRESH = 'deadline.refresh();';
const DESTROY = 'socket.destroy();';
const RECONNECT = 'setTimeout(client, 200, context, options)';
const RARE_HEARTBEATS = ['interval: 250', 'interval: 90_000'] as const;
const USE_MONOTONIC_CLOCK = ['Date.now()', 'performance.now()'] as const;
const SEND_MORE_OFTEN: Repair = { advice: 'such as every 30 s', edits: [['90_000', '30_000']] };
const RECOVERED = { name: 'recovered', for: '4s', expect: [{ trusted: { nodes: 'all', within: '3s' } }] };
const NO_FALSE_POSITIVES = { thresholds: { false_positives: '<= 0' } };

const withFault = (fault: object, length: string, more: object = {}): object => ({
  warmup: '625ms',
  stretch: false,
  phases: [{ name: 'fault', for: length, faults: [fault] }, RECOVERED],
  ...more,
});
const RESET = withFault({ fault: 'reset', for: '1ms' }, '100ms');
const RESET_WITHOUT_DROPS = { ...RESET, ...NO_FALSE_POSITIVES };

export const PLANTED_BUGS: readonly PlantedBug[] = [
  {
    name: 'stale-timer',
    scenario: RESET_WITHOUT_DROPS,
    edits: [
      ['clearTimeout(deadline);', ''],
      ['let isOverdue = false;', 'let isOverdue = false; globalThis.newest = socket;'],
      [DESTROY, 'newest.destroy();'],
    ],
    rule: 'stale-timer',
    line: SET_DEADLINE,
    repair: {
      advice: 'Clear the timer when its connection closes',
      edits: [['clearInterval(beats);', 'clearInterval(beats); clearTimeout(deadline);']],
    },
  },
  {
    name: 'sending',
    scenario: 'silent',
    edits: [
      [SET_BEATS, "const beats = setInterval(() => {\n send('beat');\n hear(); // sending\n }, interval);"],
    ],
    rule: 'refreshed-by-sending',
    line: '// sending',
    repair: { advice: 'only when data arrives', edits: [['hear(); // sending', '']] },
  },
  {
    name: 'socket-timeout',
    scenario: 'silent',
    edits: [
      [SET_DEADLINE, 'const deadline = { refresh() {} };\n socket.setTimeout(interval + timeout, expire);'],
    ],
    rule: 'refreshed-by-sending',
    line: 'socket.setTimeout(',
    repair: { advice: 'a timer that only incoming data restarts', edits: 'undo' },
  },
  {
    name: 'other-peer',
    scenario: 'frozen',
    edits: [
      ['export const settings', 'const all = new Set();\nexport const clients = 3;\nexport const settings'],
      [REFRESH, 'all.add(deadline);\n for (const each of all) each.refresh();'],
    ],
    rule: 'refreshed-by-other-peer',
    line: 'each.refresh()',
    isSimulatedOnly: true,
    repair: {
      advice: 'which only its own data restarts',
      edits: [['for (const each of all) each.refresh();', REFRESH]],
    },
  },
  {
    name: 'no-timer',
    scenario: 'silent',
    edits: [
      [SET_BEATS, 'const beats = undefined;'],
      [SET_DEADLINE, 'const deadline = { refresh() {} };'],
    ],
    rule: 'no-timer',
    line: 'socket = connect(',
    repair: { advice: 'Set a deadline for every connection', edits: 'undo' },
  },
  {
    name: 'unanswered',
    scenario: 'silent',
    edits: [[SET_DEADLINE, 'const deadline = { refresh() {} };']],
    rule: 'unanswered-heartbeats',
    line: SET_BEATS,
    repair: { advice: 'Give up when nothing has arrived', edits: 'undo' },
  },
  {
    name: 'too-long',
    scenario: 'silent',
    edits: [['interval + timeout);', '1000 * timeout);']],
    rule: 'timer-too-long',
    line: '1000 * timeout',
    repair: { advice: 'Check the unit', edits: [['1000 * timeout', 'timeout']] },
  },
  {
    name: 'graceful',
    scenario: 'silent',
    edits: [[DESTROY, 'clearInterval(beats), socket.end();']],
    rule: 'graceful-close',
    line: 'socket.end();',
    repair: { advice: 'socket.destroy()', edits: [['socket.end();', DESTROY]] },
  },
  {
    name: 'no-effect',
    scenario: 'silent',
    edits: [[DESTROY, "console.log('the peer is silent');"]],
    rule: 'deadline-without-effect',
    line: SET_DEADLINE,
    repair: { advice: 'Destroy the socket when this timer fires', edits: 'undo' },
  },
  {
    name: 'unreported',
    scenario: 'silent',
    edits: [["down(socket, 'closed');", "if (!isOverdue) down(socket, 'closed');"]],
    rule: 'close-not-reported',
    line: 'up(socket, send)',
    repair: { advice: 'Report the lost connection on this path too', edits: 'undo' },
  },
  {
    name: 'left-open',
    scenario: withFault({ fault: 'pause', node: 'client' }, '2s'),
    edits: [[DESTROY, "socket.server ? down(socket, 'silent') : socket.destroy();"]],
    rule: 'socket-left-open',
    line: "down(socket, 'silent')",
    repair: {
      advice: 'Destroy the socket when you give',
      edits: [["down(socket, 'silent')", "(down(socket, 'silent'), socket.destroy())"]],
    },
  },
  {
    name: 'gives-up',
    scenario: withFault({ fault: 'crash', node: 'server', exact: true }, '1s'),
    edits: [[RECONNECT, `(globalThis.tries = (globalThis.tries ?? 0) + 1) < 2 && ${RECONNECT}`]],
    rule: 'no-further-attempt',
    line: RECONNECT,
    repair: { advice: 'lead to the next one', edits: 'undo' },
  },
  {
    name: 'runs-out',
    scenario: withFault({ fault: 'crash', node: 'server', exact: true }, '1s'),
    edits: [[RECONNECT, `(globalThis.tries = (globalThis.tries ?? 0) + 1) < 3 && ${RECONNECT}`]],
    rule: 'attempts-run-out',
    line: RECONNECT,
    repair: { advice: 'cap the delay instead of the attempts', edits: 'undo' },
  },
  {
    name: 'backoff',
    scenario: withFault({ fault: 'crash', node: 'server', exact: true }, '1s'),
    edits: [['client, 200,', 'client, (globalThis.delay = 100 * (globalThis.delay ?? 2)),']],
    rule: 'backoff-too-long',
    line: 'globalThis.delay',
    repair: {
      advice: 'limit the backoff, and reset it',
      edits: [
        ['100 * (globalThis.delay ?? 2)', 'Math.min(1000, 100 * (globalThis.delay ?? 2))'],
        [REFRESH, `${REFRESH} globalThis.delay = 2;`],
      ],
    },
  },
  {
    name: 'hanging-attempt',
    scenario: withFault({ fault: 'partition' }, '13s'),
    edits: [
      [
        SET_DEADLINE,
        "let deadline = { refresh() {} };\n socket.once('data', () => { deadline = setTimeout(expire, interval + timeout); });",
      ],
    ],
    rule: 'attempt-hangs',
    line: 'connect(',
    isSimulatedOnly: true,
    repair: { advice: 'Give the whole handshake a deadline', edits: 'undo' },
  },
  {
    name: 'before-input',
    scenario: withFault({ fault: 'stall', node: 'client' }, '1.5s', NO_FALSE_POSITIVES),
    edits: [['setImmediate(giveUp);', 'if (!socket.server) giveUp();']],
    rule: 'timer-before-input',
    line: SET_DEADLINE,
    repair: {
      advice: 'wait with setImmediate()',
      edits: [['!socket.server) giveUp();', '!socket.server) setImmediate(giveUp);']],
    },
  },
  {
    name: 'clock-back',
    scenario: 'clock-back',
    edits: [
      [
        SET_DEADLINE,
        'let heardAt = Date.now();\n const deadline = setInterval(() => {\n if (Date.now() - heardAt > interval + timeout) expire();\n }, 100);',
      ],
      [REFRESH, 'heardAt = Date.now();'],
    ],
    rule: 'wall-clock',
    line: 'Date.now() - heardAt',
    repair: { advice: 'performance.now()', edits: [USE_MONOTONIC_CLOCK] },
  },
  {
    name: 'clock-forward',
    scenario: withFault(
      { fault: 'clock-jump', node: 'client', clock: 'wall', by: '1h' },
      '100ms',
      NO_FALSE_POSITIVES,
    ),
    edits: [
      [
        SET_DEADLINE,
        'let heardAt = Date.now();\n const deadline = setInterval(() => {\n if (Date.now() - heardAt > interval + timeout) expire();\n }, 20);',
      ],
      [REFRESH, 'heardAt = Date.now();'],
    ],
    rule: 'wall-clock',
    line: 'Date.now() - heardAt',
  },
  {
    name: 'overflow',
    scenario: RESET,
    edits: [
      [
        'interval + timeout);',
        '(globalThis.isLater ? 2 ** 31 : interval + timeout));\n globalThis.isLater = true;',
      ],
    ],
    rule: 'timer-overflow',
    line: '2 ** 31',
    isSimulatedOnly: true,
    repair: { advice: 'Limit the delay to 2 ** 31 - 1', edits: [['2 ** 31', '2 ** 31 - 1']] },
  },
  {
    name: 'too-short',
    scenario: 'idle',
    edits: [['interval + timeout);', 'timeout / 10);']],
    rule: 'timer-too-short',
    line: 'timeout / 10',
    isSimulatedOnly: true,
    repair: { advice: 'Check the unit', edits: [['timeout / 10', 'timeout']] },
  },
  {
    name: 'seconds',
    scenario: withFault({ fault: 'latency', delay: '50ms' }, '1s', NO_FALSE_POSITIVES),
    edits: [
      [
        SET_BEATS,
        "const beats = setInterval(() => {\n send('beat');\n deadline = setTimeout(() => socket.destroy(), timeout / 200);\n }, interval);",
      ],
      [SET_DEADLINE, 'let deadline;'],
      [REFRESH, 'clearTimeout(deadline);'],
      [
        "socket.on('data', hear);",
        "socket.on('data', (data) => (data.includes('beat') ? send('ack') : hear())).setNoDelay(true);",
      ],
    ],
    rule: 'timer-too-short',
    line: 'timeout / 200',
    isSimulatedOnly: true,
  },
  {
    name: 'ignored-input',
    scenario: 'idle',
    edits: [
      [REFRESH, ''],
      ['setImmediate(giveUp);', 'giveUp();'],
    ],
    rule: 'input-ignored',
    line: SET_DEADLINE,
    repair: {
      advice: 'clear or refresh this timer',
      edits: [['function hear() {', `function hear() { ${REFRESH}`]],
    },
  },
  {
    name: 'up-on-connect',
    scenario: 'idle',
    edits: [
      [
        "socket.once('data', () => up(socket, send));",
        "if (socket.server) up(socket, send);\n socket.on('connect', () => up(socket, send));",
      ],
      [REFRESH, ''],
      ['setImmediate(giveUp);', 'giveUp();'],
    ],
    rule: 'input-ignored',
    line: SET_DEADLINE,
  },
  {
    name: 'postponed',
    scenario: 'only-receives',
    edits: [
      // A heartbeat escapes if a busy host holds the server's messages back for a whole interval.
      ['interval: 250', 'interval: 1000'],
      [REFRESH, `${REFRESH}\n if (!socket.server) beats.refresh(); // postpones`],
    ],
    rule: 'heartbeats-postponed',
    line: '// postpones',
    repair: { advice: 'only when this end sends', edits: [['if (!socket.server) beats.refresh();', '']] },
  },
  {
    name: 'stopped',
    scenario: RESET_WITHOUT_DROPS,
    edits: [
      [
        SET_BEATS,
        `const isLater = !socket.server && globalThis.hasStarted;\n globalThis.hasStarted = true;\n const beats = isLater ? undefined : setInterval(() => send('beat'), interval);`,
      ],
    ],
    rule: 'no-heartbeats',
    line: "send('beat')",
    repair: { advice: 'Start the heartbeat timer for every connection', edits: 'undo' },
  },
  {
    name: 'growing-interval',
    scenario: RESET_WITHOUT_DROPS,
    edits: [
      [
        "send('beat'), interval);",
        "send('beat'), interval * (globalThis.factor = 8 * (globalThis.factor ?? 1 / 8)));",
      ],
    ],
    rule: 'timer-too-long',
    line: 'globalThis.factor',
    repair: { advice: 'with the interval of the settings', edits: 'undo' },
  },
  {
    name: 'overwritten',
    scenario: withFault({ fault: 'latency', delay: '300ms' }, '3s', NO_FALSE_POSITIVES),
    edits: [
      [
        SET_BEATS,
        "const beats = setInterval(() => {\n send('beat');\n deadline = setTimeout(() => socket.destroy(), timeout);\n }, interval);",
      ],
      [SET_DEADLINE, 'let deadline;'],
      [REFRESH, 'clearTimeout(deadline);'],
      [
        "socket.on('data', hear);",
        "socket.on('data', (data) => {\n if (data.includes('beat')) send('ack');\n if (data.includes('ack')) hear();\n }).setNoDelay(true);",
      ],
    ],
    rule: 'overwritten-timer',
    line: 'deadline = setTimeout(',
    isSimulatedOnly: true,
    repair: {
      advice: 'only if none is pending',
      edits: [
        ['deadline = setTimeout(', 'deadline ??= setTimeout('],
        ['clearTimeout(deadline);', 'deadline = clearTimeout(deadline);'],
      ],
      alsoPasses: ['silent'],
    },
  },
  {
    name: 'stale-state',
    scenario: withFault({ fault: 'partition' }, '2s', {
      truth: { partitioned: 'suspect' },
      ...NO_FALSE_POSITIVES,
    }),
    edits: [
      [SET_DEADLINE, 'const deadline = setInterval(() => ++missed > 5 && socket.destroy(), interval);'],
      ['export const settings', 'let missed = 0;\nexport const settings'],
      [REFRESH, 'if (missed <= 5) missed = 0;'],
    ],
    rule: 'stale-state',
    line: '++missed',
    isSimulatedOnly: true,
    repair: {
      advice: 'for each new connection',
      edits: [['let isOverdue = false;', 'let isOverdue = false; missed = 0;']],
    },
  },
  {
    name: 'counted-traffic',
    scenario: 'silent-sending',
    edits: [
      [
        SET_BEATS,
        "let seenAt = performance.now();\n const beats = setInterval(() => (performance.now() - seenAt > interval + timeout ? expire() : send('beat')), interval);",
      ],
      [SET_DEADLINE, 'const deadline = undefined;'],
      [REFRESH, 'seenAt = performance.now();'],
      ['up(socket, send)', 'up(socket, (text) => (hear(), send(text)))'],
    ],
    rule: 'refreshed-by-sending',
    line: 'const beats',
    isSimulatedOnly: true,
    repair: { advice: 'not in the code that sends', edits: [['(hear(), send(text))', 'send(text)']] },
  },
  {
    name: 'scheduled-by-clock',
    scenario: 'clock-back',
    edits: [
      [
        SET_BEATS,
        "let dueAt = 0;\n const beats = setInterval(() => {\n const now = Date.now();\n if (now < dueAt) return;\n dueAt = now + interval;\n send('beat');\n }, 50);",
      ],
    ],
    rule: 'wall-clock',
    line: 'const now = Date.now();',
    repair: { advice: 'performance.now()', edits: [USE_MONOTONIC_CLOCK] },
  },
  {
    name: 'connect-timeout',
    scenario: RESET,
    edits: [
      [
        "  socket.on('close', () => setTimeout(client",
        "  if (globalThis.isLater) setTimeout(() => socket.destroy(), 3); // in seconds\n  globalThis.isLater = true;\n  socket.on('close', () => setTimeout(client",
      ],
    ],
    rule: 'timer-too-short',
    line: '// in seconds',
    isSimulatedOnly: true,
  },
  {
    name: 'two-retries',
    scenario: RESET_WITHOUT_DROPS,
    edits: [
      [
        'const socket = connect(context.port, context.host);',
        "globalThis.last?.destroy();\n const socket = (globalThis.last = connect(context.port, context.host));\n socket.on('error', () => setTimeout(client, 1000, context, options));",
      ],
    ],
    rule: 'duplicate-retry',
    line: 'client, 1000',
    isSimulatedOnly: true,
    repair: {
      advice: 'Retry from one event only',
      edits: [['setTimeout(client, 1000, context, options)', '{}']],
    },
  },
  {
    name: 'grace',
    scenario: 'idle',
    edits: [
      [REFRESH, ''],
      ['setImmediate(giveUp);', 'setTimeout(() => socket.destroy(), 50);'],
    ],
    rule: 'input-ignored',
    line: SET_DEADLINE,
    isSimulatedOnly: true,
  },
  {
    name: 'farewell',
    scenario: 'idle',
    edits: [
      [REFRESH, ''],
      ['setImmediate(giveUp);', "send('bye');\n setTimeout(() => socket.destroy(), 50);"],
    ],
    rule: undefined,
    line: 'socket.destroy(), 50',
    isSimulatedOnly: true,
  },
  {
    name: 'beside-idle-timer',
    scenario: 'silent',
    edits: [
      ['interval + timeout);', '1000 * timeout);'],
      [
        SET_BEATS,
        "const idle = setTimeout(() => {}, 60_000);\n const beats = setInterval(() => (idle.refresh(), send('beat')), interval);",
      ],
    ],
    rule: 'timer-too-long',
    line: '1000 * timeout',
    isSimulatedOnly: true,
  },
  {
    name: 'busy-graceful',
    scenario: 'silent',
    edits: [
      [SET_BEATS, "const beats = setInterval(() => socket.writable && send('beat'), 1);"],
      [DESTROY, 'socket.end();'],
    ],
    rule: 'graceful-close',
    line: 'socket.end();',
    isSimulatedOnly: true,
  },
  {
    name: 'first-backoff',
    scenario: RESET,
    edits: [['client, 200,', 'client, 200 * 1000,']],
    rule: 'backoff-too-long',
    line: '200 * 1000',
    isSimulatedOnly: true,
  },
  {
    name: 'own-decision',
    scenario: 'idle',
    edits: [
      [
        SET_BEATS,
        `${SET_BEATS}\n let count = 0;\n socket.on('data', () => ++count === 8 && socket.destroy());`,
      ],
    ],
    rule: undefined,
    line: '++count === 8',
  },
  {
    name: 'reconnects-in-handler',
    scenario: withFault({ fault: 'crash', node: 'server', exact: true }, '2s', {
      background: [{ fault: 'latency', delay: '2ms' }],
    }),
    edits: [[RECONNECT, 'client(context, options)']],
    rule: 'no-backoff',
    line: 'connect(',
    isSimulatedOnly: true,
    repair: {
      advice: 'up to a limit and with a random factor',
      edits: [
        [
          '=> client(context, options)',
          '=> setTimeout(client, Math.min(1000, 50 * 2 ** failures++) * (0.5 + Math.random()), context, options)',
        ],
        ['export const settings', 'let failures = 0;\nexport const settings'],
        [REFRESH, `${REFRESH} failures = 0;`],
      ],
    },
  },
  {
    name: 'maximum-age',
    scenario: { stretch: false, warmup: '625ms', duration: '4s', ...NO_FALSE_POSITIVES },
    edits: [[SET_BEATS, `${SET_BEATS}\n if (socket.server) setTimeout(() => socket.destroy(), 3100);`]],
    rule: 'age-limit',
    line: '3100',
    isSimulatedOnly: true,
    repair: {
      advice: '{ planned: true }',
      edits: [['socket.destroy(), 3100', "(down(socket, 'old', { planned: true }), socket.destroy()), 3100"]],
    },
  },
  {
    name: 'early-keepalive',
    scenario: withFault({ fault: 'partition', kind: 'drop' }, '15s', {
      truth: { partitioned: 'trust' },
      ...NO_FALSE_POSITIVES,
    }),
    edits: [RARE_HEARTBEATS, [SET_BEATS, `${SET_BEATS} socket.setKeepAlive(true, 1000);`]],
    rule: 'kernel-keepalive',
    line: undefined,
    isSimulatedOnly: true,
    repair: { advice: 'Let keepalive start later', edits: [['true, 1000', 'true, 60_000']] },
  },
  {
    name: 'idle-at-proxy',
    scenario: 'idle-timeout',
    edits: [RARE_HEARTBEATS],
    rule: 'idle-close',
    line: undefined,
    isSimulatedOnly: true,
    repair: SEND_MORE_OFTEN,
  },
  {
    name: 'idle-at-nat',
    scenario: withFault({ fault: 'forget', idle: '60s' }, '100s', NO_FALSE_POSITIVES),
    edits: [RARE_HEARTBEATS],
    rule: 'idle-expiry',
    line: undefined,
    isSimulatedOnly: true,
    repair: SEND_MORE_OFTEN,
  },
  {
    name: 'hasty-handshake',
    scenario: withFault({ fault: 'reset', for: '1ms' }, '100ms', {
      background: [{ fault: 'latency', delay: '125ms' }],
    }),
    edits: [
      [
        SET_BEATS,
        `${SET_BEATS}\n const limit = setTimeout(() => socket.destroy(), 400);\n socket.once('data', () => clearTimeout(limit));`,
      ],
    ],
    rule: 'handshake-limit-too-short',
    line: 'const limit',
    isSimulatedOnly: true,
    repair: { advice: 'Allow the handshake several seconds', edits: [['400', '5000']] },
  },
  {
    name: 'beats-on-first-socket',
    scenario: { stretch: false, warmup: '3s', duration: '14s', faults: [{ fault: 'reset', for: '1ms' }] },
    edits: [
      [
        SET_BEATS,
        "globalThis.first ??= socket;\n const beats = setInterval(() => socket.server || (first.writable && first.write('beat')), interval);",
      ],
      [DESTROY, ';'],
    ],
    rule: 'heartbeat-without-effect',
    line: 'const beats',
    isSimulatedOnly: true,
    repair: { advice: 'Let it use the current socket', edits: [['first.writ', 'socket.writ']] },
  },
  {
    name: 'doubling-timers',
    scenario: 'idle',
    edits: [
      [
        'export function client(context, options) {',
        'let poller;\nfunction poll() {\n poller = setInterval(poll, 100);\n}\nexport function client(context, options) {\n poll();',
      ],
    ],
    rule: 'multiplying-timers',
    line: 'setInterval(poll',
    isSimulatedOnly: true,
    repair: {
      advice: 'clear the previous one before you set the next',
      edits: [['poller = ', 'clearInterval(poller); poller = ']],
    },
  },
  {
    name: 'keeps-listening',
    scenario: 'server-close',
    edits: [
      [
        "'listening');",
        "'listening');\n listener.on('connection', (socket) => (globalThis.last = socket));\n return () => { last.destroy(); };",
      ],
    ],
    rule: 'listener-after-close',
    line: 'listener.listen(',
    isSimulatedOnly: true,
    repair: {
      advice: 'close the listener, and then the open connections',
      edits: [['last.destroy();', 'listener.close(); last.destroy();']],
    },
  },
];
