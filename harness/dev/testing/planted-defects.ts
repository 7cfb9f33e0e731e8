/** Defects that violate the rules for connection systems, as edits of the system that `init` writes. */
import { readFileSync } from 'node:fs';
import type { ConnectionRule } from '../../base/model/rules.ts';
import type { DiagnosisRule } from '../../base/result/failure.ts';

type SourceEdit = readonly [before: string, after: string];

export interface PlantedDefect {
  readonly name: string;
  readonly rule: ConnectionRule['name'];
  /**
   * The name of a built-in scenario, or the content of a scenario file. The rule must be violated in it with
   * the edits, and hold without them.
   */
  readonly scenario: string | object;
  /** Edits that the healthy subject gets too. */
  readonly sharedEdits?: readonly SourceEdit[];
  readonly edits: readonly SourceEdit[];
  /** Absent if the failure has no diagnosis. */
  readonly diagnosis?: DiagnosisRule;
  /** A part of the source line that the failure shows, or undefined if it shows none. */
  readonly line: string | undefined;
  /** Set if the defect is also run live. */
  readonly isLive?: true;
}

export const HEALTHY_SOURCE = readFileSync(
  new URL('../../app/cli/templates/heartbeat.mjs', import.meta.url),
  'utf8',
);
const RETRY = 'retry = setTimeout(open, RECONNECT_DELAY_MS * (0.5 + Math.random()));';
export const ON_CLOSE = "socket.on('close', scheduleRetry);";
export const BEATS = "const heartbeats = setInterval(() => socket.write('heartbeat\\n'), interval);";

const withFault = (fault: object, duration: string): object => ({
  warmup: '1s',
  stretch: false,
  duration,
  faults: [fault],
});
const RESET = { fault: 'reset', for: '1ms' };
const CLOSE = { fault: 'shutdown', node: 'client', by: 'close', exact: true, grace: '1h' };

/** Each message settles the promise of the one before, so the last one waits until the socket closes. */
const REJECT_LAST_SEND = "socket.on('close', () => last?.reject(new Error('closed')));";
const SEND_WITH_PROMISE = `let last;
  ${REJECT_LAST_SEND}
  function sendMessage(text) {
    last?.resolve();
    last = Promise.withResolvers();
    send(text);
    return last.promise;
  }
  socket.once('data', () => up(socket, sendMessage));`;

/** What the fixes of both diagnoses of `session-restored` say: register once, and send on each connection. */
const DECLARE_TOPICS: SourceEdit = ['let retry;', "let retry;\n const topics = ['news'];"];
const SUBSCRIBE: SourceEdit = [
  ON_CLOSE,
  `${ON_CLOSE}\n socket.once('data', () => { for (const topic of topics) socket.write(topic); });`,
];

const LISTEN: readonly SourceEdit[] = [
  ['let retry;', 'let retry;\n const listeners = [function show() {}];'],
  [ON_CLOSE, `${ON_CLOSE}\n for (const listener of listeners) socket.on('data', listener);`],
];

/** The cap and the reset are what the diagnoses advise, so the healthy subject tests their fixes. */
const CAPPED_DELAY = 'Math.min(60_000, 1000 * 2 ** attempts++)';
const RESET_BACKOFF = "socket.once('data', () => (attempts = 0));";
const WITH_BACKOFF: readonly SourceEdit[] = [
  ['let retry;', 'let retry;\n let attempts = 0;'],
  [RETRY, `retry = setTimeout(open, ${CAPPED_DELAY} * (0.5 + Math.random()));`],
  [ON_CLOSE, `${ON_CLOSE}\n ${RESET_BACKOFF}`],
];
const withAttemptLimit = (limit: number): SourceEdit[] => [
  ['export const settings', `export const attemptLimit = ${limit};\nexport const settings`],
  ['let retry;', 'let retry;\n let attempts = 0;'],
  [RETRY, `if (attempts++ < attemptLimit) ${RETRY}`],
  [ON_CLOSE, `${ON_CLOSE}\n ${RESET_BACKOFF}`],
];
const HANDSHAKE_DEADLINE = `const limit = setTimeout(() => socket.destroy(), 10_000);
  for (const event of ['data', 'close']) socket.once(event, () => clearTimeout(limit));`;

/** Makes the phases that last minutes cheap to simulate. */
const SLOW_HEARTBEAT: SourceEdit = ['interval: 500,', 'interval: 15_000,'];
const SLOW_RETRY: SourceEdit = ['DELAY_MS = 200;', 'DELAY_MS = 3000;'];

export const PLANTED_DEFECTS: readonly PlantedDefect[] = [
  {
    name: 'unsettled-send',
    rule: 'send-settles',
    scenario: {
      warmup: '1s',
      stretch: false,
      duration: '9s',
      faults: [
        { fault: 'traffic', node: 'client', burst: 2, for: '100ms' },
        { ...RESET, at: '2500ms' },
      ],
    },
    sharedEdits: [
      ['export const settings', "export const recoveryLimit = '2s';\nexport const settings"],
      ["socket.once('data', () => up(socket, send));", SEND_WITH_PROMISE],
    ],
    edits: [[REJECT_LAST_SEND, '']],
    diagnosis: 'send-outlives-connection',
    line: undefined,
    isLive: true,
  },
  {
    name: 'subscribes-once',
    rule: 'session-restored',
    scenario: 'deployment',
    sharedEdits: [SUBSCRIBE, DECLARE_TOPICS, SLOW_HEARTBEAT, SLOW_RETRY],
    edits: [['of topics)', 'of topics.splice(0))']],
    diagnosis: 'session-not-restored',
    line: 'socket = connect(',
  },
  {
    name: 'listens-once',
    rule: 'steady-calls',
    scenario: 'after-recovery',
    sharedEdits: [...LISTEN, SLOW_HEARTBEAT, SLOW_RETRY],
    edits: [['of listeners)', 'of listeners.splice(0))']],
    diagnosis: 'function-stopped',
    line: 'function show()',
  },
  {
    name: 'listens-ever-more',
    rule: 'steady-calls',
    scenario: 'after-recovery',
    sharedEdits: [...LISTEN, SLOW_HEARTBEAT, SLOW_RETRY],
    edits: [[ON_CLOSE, `${ON_CLOSE}\n socket.once('connect', () => listeners.push(listeners[0]));`]],
    diagnosis: 'function-multiplied',
    line: 'function show()',
  },
  {
    name: 'first-connect',
    rule: 'no-crash',
    scenario: {
      ...withFault({ fault: 'crash', node: 'client', exact: true, for: '1s' }, '5s'),
      background: [{ fault: 'partition', kind: 'refuse', at: '1500ms', for: '1s' }],
    },
    sharedEdits: [
      ['export function client', 'export async function client'],
      ['open();\n  return', "open();\n await once(socket, 'connect').catch(Boolean);\n  return"],
    ],
    edits: [['.catch(Boolean)', '']],
    diagnosis: 'first-connect-uncaught',
    line: undefined,
  },
  {
    name: 'subscribes-ever-more',
    rule: 'session-restored',
    scenario: withFault({ ...RESET, every: '2s', times: 3 }, '7s'),
    sharedEdits: [SUBSCRIBE, DECLARE_TOPICS],
    edits: [[ON_CLOSE, `${ON_CLOSE}\n topics.push('news');`]],
    diagnosis: 'session-accumulates',
    line: 'socket = connect(',
  },
  {
    name: 'crash',
    rule: 'no-crash',
    scenario: withFault(RESET, '1s'),
    edits: [
      [
        "socket.on('error', (error) => down(socket, error.message));",
        "if (socket.server) socket.on('error', () => {});",
      ],
    ],
    diagnosis: 'unhandled-socket-error',
    line: 'socket = connect(',
    isLive: true,
  },
  {
    name: 'collateral',
    rule: 'no-collateral-damage',
    // The other client must be spared for 2.5 s after the crash, which a busy host can delay.
    scenario: withFault({ fault: 'crash', node: 'client1', exact: true }, '6s'),
    edits: [
      ['export const settings', 'export const clients = 2;\nexport const settings'],
      [
        '() => sockets.delete(socket)',
        '() => {\n sockets.delete(socket);\n for (const other of sockets) other.destroy();\n }',
      ],
    ],
    diagnosis: 'closed-with-other-peer',
    line: 'other.destroy()',
    isLive: true,
  },
  {
    name: 'heartbeats-lost',
    rule: 'heartbeats-continue',
    // The warm-up has enough heartbeats that a stall of the host cannot hide them all.
    scenario: { ...withFault(RESET, '14s'), warmup: '3s' },
    edits: [
      [BEATS, `${BEATS}\n if (socket.server || ++connections > 1) clearInterval(heartbeats);`],
      ['if (isOverdue) socket.destroy', 'if (false) socket.destroy'],
      ['export const settings', 'let connections = 0;\nexport const settings'],
    ],
    diagnosis: 'no-heartbeats',
    line: 'setInterval(',
    isLive: true,
  },
  {
    name: 'two-connections',
    rule: 'one-connection',
    scenario: withFault(RESET, '12s'),
    edits: [[ON_CLOSE, `${ON_CLOSE}\n socket.on('error', () => setTimeout(open, 400));`]],
    diagnosis: 'duplicate-retry',
    line: 'setTimeout(open, 400)',
    isLive: true,
  },
  {
    name: 'tight-loop',
    rule: 'no-storm',
    scenario: withFault({ fault: 'crash', node: 'server', exact: true }, '2s'),
    edits: [[RETRY, 'retry = setTimeout(open, 2);']],
    diagnosis: 'no-backoff',
    line: 'setTimeout(open, 2)',
    isLive: true,
  },
  {
    name: 'flood',
    rule: 'idle-traffic',
    scenario: { warmup: '1s', duration: '6s' },
    edits: [[BEATS, BEATS.replace('interval)', 'interval / 25)')]],
    line: 'interval / 25',
    isLive: true,
  },
  {
    name: 'dead-connection',
    rule: 'no-dead-connection',
    scenario: withFault({ fault: 'forget', for: '1ms' }, '15s'),
    edits: [['}, interval + timeout);', '}, socket.server ? interval + timeout : 1000 * timeout);']],
    diagnosis: 'timer-too-long',
    line: 'const deadline',
    isLive: true,
  },
  {
    name: 'leaked-interval',
    rule: 'no-leak',
    scenario: 'fifty-reconnects',
    sharedEdits: [SLOW_HEARTBEAT],
    edits: [['clearInterval(heartbeats);', '']],
    diagnosis: 'leaked-timer',
    line: 'const heartbeats',
  },
  {
    name: 'left-open',
    rule: 'no-leak',
    // The rule holds for the healthy subject only with a baseline, three reconnects and 3 minutes after them.
    scenario: { ...withFault({ fault: 'hang', for: '1ms', every: '10s', times: 3 }, '220s'), warmup: '10s' },
    edits: [
      [
        "socket.destroy(new Error('heartbeat timeout'));",
        "socket.server ? socket.destroy() : socket.emit('close');",
      ],
    ],
    diagnosis: 'socket-left-open',
    line: "down(socket, 'closed')",
  },
  {
    name: 'timer-after-close',
    rule: 'clean-shutdown',
    scenario: 'client-close',
    edits: [['clearTimeout(deadline);', '']],
    diagnosis: 'timer-after-close',
    line: 'const deadline',
  },
  {
    name: 'retry-outlives-close',
    rule: 'stays-closed',
    scenario: {
      ...withFault({ fault: 'partition', kind: 'refuse', for: '1500ms' }, '4s'),
      background: [{ ...CLOSE, at: '2s' }],
    },
    edits: [['clearTimeout(retry);', '']],
    diagnosis: 'retry-after-close',
    line: RETRY,
    isLive: true,
  },
  {
    name: 'deadline-outlives-close',
    rule: 'clean-shutdown',
    scenario: withFault(CLOSE, '5s'),
    edits: [['clearTimeout(deadline);', '']],
    diagnosis: 'timer-after-close',
    line: 'const deadline',
    isLive: true,
  },
  {
    name: 'socket-outlives-close',
    rule: 'clean-shutdown',
    scenario: 'server-close',
    edits: [['for (const socket of sockets) socket.destroy();', '']],
    diagnosis: 'socket-after-close',
    line: 'up(socket, send)',
  },
  {
    name: 'doubling-connections',
    rule: 'one-connection',
    scenario: 'fifty-reconnects',
    sharedEdits: [SLOW_HEARTBEAT],
    edits: [[ON_CLOSE, `${ON_CLOSE}\n socket.on('close', () => setTimeout(open, 400));`]],
    diagnosis: 'duplicate-retry',
    line: 'setTimeout(open, ',
  },
  {
    name: 'endless-loop',
    rule: 'no-storm',
    scenario: 'long-outage',
    sharedEdits: [SLOW_HEARTBEAT, SLOW_RETRY],
    edits: [[RETRY, 'retry = setTimeout(open, 1);']],
    diagnosis: 'no-backoff',
    line: 'setTimeout(open, 1)',
  },
  {
    name: 'uncapped-backoff',
    rule: 'backoff-capped',
    scenario: 'two-hour-outage',
    sharedEdits: [...WITH_BACKOFF, SLOW_HEARTBEAT],
    edits: [[CAPPED_DELAY, '1000 * 1.5 ** attempts++']],
    diagnosis: 'backoff-too-long',
    line: 'retry = setTimeout(',
  },
  {
    name: 'kept-backoff',
    rule: 'backoff-resets',
    scenario: 'two-hour-outage',
    sharedEdits: [...WITH_BACKOFF, SLOW_HEARTBEAT],
    edits: [[RESET_BACKOFF, '']],
    diagnosis: 'backoff-not-reset',
    line: 'retry = setTimeout(',
  },
  {
    name: 'ignores-limit',
    rule: 'attempt-limit',
    scenario: 'long-outage',
    sharedEdits: [...withAttemptLimit(3), SLOW_HEARTBEAT, SLOW_RETRY],
    edits: [[ON_CLOSE, `socket.on('close', () => (attempts = 0));\n ${ON_CLOSE}`]],
    diagnosis: 'attempt-limit-ignored',
    line: 'retry = setTimeout(',
  },
  {
    name: 'takes-limit-of-0-for-none',
    rule: 'attempt-limit',
    scenario: withFault(RESET, '3s'),
    sharedEdits: withAttemptLimit(0),
    edits: [['< attemptLimit', '< (attemptLimit || Infinity)']],
    diagnosis: 'attempt-limit-ignored',
    line: 'retry = setTimeout(',
    isLive: true,
  },
  {
    name: 'no-connect-deadline',
    rule: 'connect-deadline',
    scenario: 'two-hour-outage',
    sharedEdits: [
      ['  startHeartbeat(socket, settings);', "socket.once('data', () => startHeartbeat(socket, settings));"],
      [ON_CLOSE, `${ON_CLOSE}\n ${HANDSHAKE_DEADLINE}`],
      SLOW_HEARTBEAT,
      ['DELAY_MS = 200;', 'DELAY_MS = 20_000;'],
    ],
    edits: [[HANDSHAKE_DEADLINE, '']],
    diagnosis: 'attempt-hangs',
    line: 'socket = connect(',
  },
  {
    name: 'fixed-delay',
    rule: 'retry-jitter',
    scenario: 'many-clients',
    sharedEdits: [SLOW_HEARTBEAT],
    edits: [[RETRY, 'retry = setTimeout(open, 700);']],
    diagnosis: 'no-jitter',
    line: 'setTimeout(open, 700)',
  },
];
