/** Runs observed clients that call `close()` after a timeout. */
import { expect, test } from 'vitest';
import { readLatestResult } from '../cli.ts';
import { simulate } from '../short-file-runs.ts';
import { writeShortFile } from '../short-files.ts';

const PAGE = "export const environment = 'browser';";
const WS = "import WebSocket from 'ws';";

async function runSilent(header: string, afterClose: string) {
  const cwd = writeShortFile(`${header}
    export function client() {
      const socket = new WebSocket('wss://feed.example');
      let timer = setTimeout(() => socket.close(), 10_000);
      let isGivenUp = false;
      function schedule(callback, delay) {
        clearTimeout(timer);
        timer = setTimeout(callback, delay);
      }
      function ping() {
        socket.send('ping');
        schedule(() => { socket.close(); ${afterClose} }, 10_000);
      }
      socket.onopen = socket.onmessage = () => schedule(ping, 15_000);
      socket.onerror = () => {};
      socket.onclose = () => isGivenUp || schedule(client, 1000);
    }`);
  const { exitCode, stderr } = await simulate(cwd, 'silent');
  expect(exitCode, stderr).toBe(0);
  expect(stderr).toContain('every 15 s, and the timeout is 10 s');
  return readLatestResult(cwd);
}

export function defineCloseWaitTests(tier: 'long' | 'nightly'): void {
  const [client, header] = tier === 'long' ? ['a page', PAGE] : ['a client of ws', WS];

  test(`${client} that reconnects only in its close event is warned`, async () => {
    const { failures, scenarios } = await runSilent(header, '');
    expect(failures).toMatchObject([{ level: 'warn', diagnosis: { rule: 'graceful-close' } }]);
    expect(scenarios[0]!.waitsForClose).toBe(true);
  });

  test(`${client} that ignores its close event, and retries after 60 s, is not`, async () => {
    const { failures = [], scenarios } = await runSilent(
      header,
      'isGivenUp = true; schedule(client, 60_000);',
    );
    expect(failures).toEqual([]);
    expect(scenarios[0]!.waitsForClose).toBeUndefined();
  });
}
