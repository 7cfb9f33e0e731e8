/** Bugs that the scenarios for reconnects must find, as edits of the system that `init` writes. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { ScenarioResult } from '../../../base/result.ts';
import { flatline, JSON_REPORTER_ONLY_FLAGS, readLatestResult } from '../cli.ts';
import type { PlantedBug } from '../planted-bugs.ts';
import { writeTestConfigFile, writeTestFiles } from '../projects.ts';
import { plantBug } from './diagnoses.ts';
import { type SlowTier, selectTierCases } from './variations.ts';

const TEMPLATE = readFileSync(new URL('../../../app/cli/templates/heartbeat.mjs', import.meta.url), 'utf8');
/** Slow retries make the outages cheap to simulate. */
export const HEALTHY = TEMPLATE.replace('DELAY_MS = 200;', 'DELAY_MS = 1000;');
const ON_CLOSE = "socket.on('close', scheduleRetry);";
const BEATS = "const heartbeats = setInterval(() => socket.write('heartbeat\\n'), interval);";
const WATCH = '  startHeartbeat(socket, settings);';
const ON_ERROR = "socket.on('error', (error) => down(socket, error.message));";
export const FLAGS = ['--simulate', '--out', 'out'];

interface ReconnectBug {
  readonly scenario: string;
  readonly bug: string;
  readonly edits: PlantedBug['edits'];
  /** A part of the reason that the failed check gives. */
  readonly reason: string;
}

const BUGS: readonly ReconnectBug[] = [
  {
    scenario: 'server-restart',
    bug: 'a refused attempt is the last',
    edits: [[ON_CLOSE, `socket.on('connect', () => ${ON_CLOSE.slice(0, -1)});`]],
    reason: 'had no connection',
  },
  {
    scenario: 'long-outage',
    bug: 'a limit of 100 attempts',
    edits: [
      ['let retry;', 'let retry;\nlet attempts = 0;'],
      [ON_CLOSE, `if (++attempts <= 100) ${ON_CLOSE}`],
    ],
    reason: 'had no connection',
  },
  {
    scenario: 'no-answer',
    bug: 'a handshake without a time limit',
    edits: [[WATCH, `socket.once('data', () => {${WATCH}});`]],
    reason: 'had no connection',
  },
  {
    scenario: 'accept-and-close',
    bug: 'a FIN before the first answer is not retried',
    edits: [
      [
        ON_CLOSE,
        `${ON_CLOSE}\nsocket.on('end', () => socket.bytesRead || socket.off('close', scheduleRetry));`,
      ],
    ],
    reason: 'had no connection',
  },
  {
    scenario: 'nat',
    bug: 'no heartbeats and no deadline',
    edits: [[WATCH, '']],
    reason: 'went silent',
  },
  {
    scenario: 'nat',
    bug: 'a socket that stays open among thousands of short connections',
    edits: [
      [
        "socket.destroy(new Error('heartbeat timeout'));",
        "socket.server ? socket.destroy() : socket.emit('close');",
      ],
      [
        '  open();\n',
        "  open();\nsetInterval(() => connect(context.port, context.host).on('error', () => {}).resume().end(), 250);\n",
      ],
    ],
    reason: 'its socket was still open',
  },
  {
    scenario: 'many-clients',
    bug: 'a timeout of one client that drops all',
    edits: [
      [
        'sockets.add(socket);',
        "sockets.add(socket);\nsocket.on('error', ({ code }) => code || sockets.forEach((other) => other.destroy()));",
      ],
    ],
    reason: 'only other clients had faults',
  },
  {
    scenario: 'handshake-steps',
    bug: 'only a client that has been connected retries',
    edits: [
      ['let retry;', 'let retry;\nlet wasUp = false;'],
      [
        ON_CLOSE,
        "socket.on('data', () => (wasUp = true));\nsocket.on('close', () => wasUp && scheduleRetry());",
      ],
    ],
    reason: 'had no connection',
  },
  {
    scenario: 'server-restart',
    bug: 'a reconnect loop that never returns to the event loop',
    edits: [
      [
        ON_CLOSE,
        `${ON_CLOSE}\nsocket.on('error', function spin() { connect(context.port, context.host).on('error', spin).destroy(new Error('again')); });`,
      ],
    ],
    reason: 'endless loop',
  },
  {
    scenario: 'close-steps',
    bug: 'a graceful close whose heartbeat reconnects on a dead link',
    edits: [
      [
        "socket.off('close', scheduleRetry).destroy();",
        "socket.off('close', scheduleRetry);\nif (socket.bytesRead === 0) return socket.destroy();\nsocket.on('error', ({ message }) => message === 'heartbeat timeout' && open()).write('bye\\n');",
      ],
      [ON_ERROR, `${ON_ERROR}\nsocket.on('data', (data) => data.includes('bye') && socket.end());`],
    ],
    reason: 'after close()',
  },
  {
    scenario: 'fifty-reconnects',
    bug: 'a server that keeps the sockets that its peer has closed',
    edits: [
      ['createServer((socket)', 'createServer({ allowHalfOpen: true }, (socket)'],
      [
        "socket.on('close', () => {\n    clearInterval(heartbeats);",
        "socket.on('end', () => socket.server && [clearInterval(heartbeats), clearTimeout(deadline)]);\nsocket.on('close', () => {\n    clearInterval(heartbeats);",
      ],
    ],
    reason: 'sockets that its peer had closed',
  },
  {
    scenario: 'fifty-reconnects',
    bug: 'one more heartbeat for each reconnect',
    edits: [
      [ON_ERROR, `${ON_ERROR}\nglobalThis.sessions = (globalThis.sessions ?? 0) + Number(!socket.server);`],
      [
        BEATS,
        "const heartbeats = setInterval(() => socket.write('heartbeat\\n'), interval / Math.min(4, sessions || 1));",
      ],
    ],
    reason: 'messages per interval after',
  },
];

export function defineReconnectBugTests(tier: SlowTier): void {
  const bugs = selectTierCases(tier, BUGS, ({ scenario }) => scenario);
  const cwd = mkdtempSync(join(tmpdir(), 'flatline-suite-'));
  const cases = bugs.map((bug, index) => ({ ...bug, project: `broken-${index}` }));
  let results: readonly ScenarioResult[];

  // One run starts one child process, and tests the healthy subject once in each scenario.
  beforeAll(async () => {
    const healthyScenarios = [...new Set(bugs.map(({ scenario }) => scenario))];
    const projects = [{ name: 'healthy', system: './healthy.mjs:interval=5s', scenarios: healthyScenarios }];
    for (const { project, scenario, edits } of cases) {
      writeTestFiles(cwd, { [`${project}.mjs`]: plantBug(HEALTHY, { name: project, edits }) });
      projects.push({ name: project, system: `./${project}.mjs:interval=5s`, scenarios: [scenario] });
    }
    writeTestFiles(cwd, { 'healthy.mjs': HEALTHY });
    writeTestConfigFile(cwd, { projects });
    await flatline(['run', ...FLAGS, ...JSON_REPORTER_ONLY_FLAGS], { cwd });
    results = readLatestResult(cwd).scenarios;
  }, 900_000);
  afterAll(() => rmSync(cwd, { recursive: true, force: true }));

  test.each(cases)('$scenario finds $bug', ({ project, scenario, reason }) => {
    const findChecks = (wanted: string) =>
      results.find((result) => result.project === wanted && result.name === scenario)!.checks;
    expect(new Set(findChecks('healthy').map(({ verdict }) => verdict))).toEqual(new Set(['pass']));
    expect(findChecks(project)).toContainEqual(
      expect.objectContaining({ verdict: 'fail', why: expect.stringContaining(reason) }),
    );
  });
}
