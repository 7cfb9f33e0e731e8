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
}

const SET_DEADLINE = 'const deadline = setTimeout(expire, interval + timeout);';
const SET_BEATS = "const beats = setInterval(() => send('beat'), interval);";
const REFRESH = 'deadline.refresh();';
const DESTROY = 'socket.destroy();';
const RECONNECT = 'setTimeout(client, 200, context, options)';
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
  },
  {
    name: 'sending',
    scenario: 'silent',
    edits: [
      [SET_BEATS, "const beats = setInterval(() => {\n send('beat');\n hear(); // sending\n }, interval);"],
    ],
    rule: 'refreshed-by-sending',
    line: '// sending',
  },
  {
    name: 'socket-timeout',
    scenario: 'silent',
    edits: [
      [SET_DEADLINE, 'const deadline = { refresh() {} };\n socket.setTimeout(interval + timeout, expire);'],
    ],
    rule: 'refreshed-by-sending',
    line: 'socket.setTimeout(',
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
  },
  {
    name: 'no-timer',
    scenario: 'silent',
    edits: [
      [SET_BEATS, 'const beats = undefined;'],
      [SET_DEADLINE, 'const deadline = { refresh() {} };'],
    ],
    rule: 'no-timer',
    line: 'up(socket, send)',
  },
  {
    name: 'unanswered',
    scenario: 'silent',
    edits: [[SET_DEADLINE, 'const deadline = { refresh() {} };']],
    rule: 'unanswered-heartbeats',
    line: SET_BEATS,
  },
  {
    name: 'too-long',
    scenario: 'silent',
    edits: [['interval + timeout);', '1000 * timeout);']],
    rule: 'timer-too-long',
    line: '1000 * timeout',
  },
  {
    name: 'graceful',
    scenario: 'silent',
    edits: [[DESTROY, 'clearInterval(beats), socket.end();']],
    rule: 'graceful-close',
    line: 'socket.end();',
  },
  {
    name: 'no-effect',
    scenario: 'silent',
    edits: [[DESTROY, "console.log('the peer is silent');"]],
    rule: 'deadline-without-effect',
    line: SET_DEADLINE,
  },
  {
    name: 'unreported',
    scenario: 'silent',
    edits: [["down(socket, 'closed');", "if (!isOverdue) down(socket, 'closed');"]],
    rule: 'close-not-reported',
    line: 'up(socket, send)',
  },
  {
    name: 'left-open',
    scenario: withFault({ fault: 'pause', node: 'client' }, '2s'),
    edits: [[DESTROY, "socket.server ? down(socket, 'silent') : socket.destroy();"]],
    rule: 'socket-left-open',
    line: "down(socket, 'silent')",
  },
  {
    name: 'gives-up',
    scenario: withFault({ fault: 'crash', node: 'server', exact: true }, '1s'),
    edits: [[RECONNECT, `(globalThis.tries = (globalThis.tries ?? 0) + 1) < 3 && ${RECONNECT}`]],
    rule: 'no-further-attempt',
    line: undefined,
  },
  {
    name: 'backoff',
    scenario: withFault({ fault: 'crash', node: 'server', exact: true }, '1s'),
    edits: [['client, 200,', 'client, (globalThis.delay = 100 * (globalThis.delay ?? 2)),']],
    rule: 'backoff-too-long',
    line: 'globalThis.delay',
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
  },
  {
    name: 'before-input',
    scenario: withFault({ fault: 'stall', node: 'client' }, '1.5s', NO_FALSE_POSITIVES),
    edits: [['setImmediate(giveUp);', 'if (!socket.server) giveUp();']],
    rule: 'timer-before-input',
    line: SET_DEADLINE,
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
  },
  {
    name: 'too-short',
    scenario: 'idle',
    edits: [['interval + timeout);', 'timeout / 10);']],
    rule: 'timer-too-short',
    line: 'timeout / 10',
    isSimulatedOnly: true,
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
];
