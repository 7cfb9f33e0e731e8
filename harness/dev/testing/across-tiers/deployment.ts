/** A deployment has the same verdicts in virtual time, through Toxiproxy and on the kernel network. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { flatline, readLatestResult } from '../cli.ts';
import { writeShortFile } from '../short-files.ts';

interface DeploymentCase {
  /** When the client does not reconnect. The fix of each diagnosis removes this condition. */
  readonly stopsIf: string;
  /** What the user's own server returns. The server is built in without it. */
  readonly stopServer?: string;
  readonly failures: readonly string[];
}

/** No timeout ends within this form of `deployment`, so that only the faults act, however late the host is. */
const LIVE_SCENARIO = {
  stretch: false,
  warmup: '200ms',
  phases: [
    {
      name: 'deploying',
      for: '2s',
      faults: [
        { fault: 'bad-gateway' },
        { fault: 'shutdown', node: 'server', by: 'close-or-signal', exact: true, grace: '2s' },
      ],
    },
    { name: 'recovery', for: '8s', expect: [{ trusted: { nodes: 'all' } }] },
  ],
};

const closeWith = (code: string): string =>
  `() => { wss.close(); for (const ws of wss.clients) { ${code} } }`;
const IS_CLEAN = 'code !== 1006';
const IS_502 = "error.includes('502')";

export const DEPLOYMENT_CASES: Readonly<Record<string, DeploymentCase>> = {
  'the fixes applied': { stopsIf: 'false', failures: [] },
  'stops after 1001': { stopsIf: 'code === 1001', failures: ['fail stops-after-clean-close'] },
  'stops after 502, and the server has no close()': {
    stopsIf: IS_502,
    stopServer: 'undefined',
    failures: ['fail stops-after-http-error'],
  },
  'stops after 1000': {
    stopsIf: IS_CLEAN,
    stopServer: closeWith('ws.close(1000);'),
    failures: ['warn stops-after-clean-close'],
  },
  'stops after a goodbye': {
    stopsIf: IS_CLEAN,
    stopServer: closeWith("ws.send('bye'); ws.close();"),
    failures: ['warn stops-after-clean-close'],
  },
  'retries after 1000, but not after 502': {
    stopsIf: IS_502,
    stopServer: closeWith('ws.close(1000);'),
    failures: ['fail stops-after-http-error'],
  },
};

function buildSource({ stopsIf, stopServer }: DeploymentCase): string {
  const server = `
    export function server({ host, port }) {
      const wss = new WebSocketServer({ host, port });
      return ${stopServer};
    }`;
  return `
    import { WebSocket, WebSocketServer } from 'ws';
    export const settings = { interval: 1000, timeout: 4000 };
    export const watchers = ['client'];
    export function client({ host, port, up, down }) {
      const open = () => {
        const socket = new WebSocket('ws://' + host + ':' + port);
        let error = '', pings;
        socket.on('error', ({ message }) => { error = message; });
        socket.on('open', () => {
          up(socket);
          pings = setInterval(() => socket.ping(), 1000);
        });
        socket.on('close', (code) => {
          down(socket);
          clearInterval(pings);
          if (!(${stopsIf})) setTimeout(open, 300);
        });
      };
      open();
    }
    ${stopServer === undefined ? '' : server}`;
}

export function defineDeploymentTests(flags: readonly string[], names: readonly string[]): void {
  test.each(names)('%s', async (name) => {
    const { failures } = DEPLOYMENT_CASES[name]!;
    const cwd = writeShortFile(buildSource(DEPLOYMENT_CASES[name]!));
    writeFileSync(join(cwd, 'live.yaml'), JSON.stringify(LIVE_SCENARIO));
    const scenario = flags.includes('--simulate') ? 'deployment' : './live.yaml';
    const options = ['--trials', '1', '--jobs', '1', '--out', 'out', '--reporter', 'json', ...flags];
    const { exitCode, stderr } = await flatline(['run', scenario, '--system', './system.mjs', ...options], {
      cwd,
    });
    expect(exitCode, stderr).toBe(Number(failures.some((failure) => failure.startsWith('fail'))));
    const found = readLatestResult(cwd).failures ?? [];
    expect(found.map(({ level, diagnosis }) => `${level} ${diagnosis?.rule}`)).toEqual(failures);
  });
}
