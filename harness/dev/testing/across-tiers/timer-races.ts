/** A page with bugs that show only while its deadline is pending. */
import type { Result } from '../../../base/result.ts';
import { flatline, readLatestResult } from '../cli.ts';
import { createTestFolder, writeTestConfigFile, writeTestFiles } from '../projects.ts';
import { FLAGS } from '../stale-feed.ts';

/** The greeting of the next connection clears a stale deadline, unless that fires first. */
const PAGE = `
export const environment = 'browser';
export const greeting = 'hello';
export const recoveryLimit = '10s';
export const settings = { interval: 25000, timeout: 10000, keepsDeadline: false, overwrites: false, replaces: false };
export function client(_, { interval, timeout, keepsDeadline, overwrites, replaces }) {
  let socket, pings, deadline, retry;
  function connect() {
    socket = new WebSocket('wss://example.com/live');
    socket.onmessage = () => { deadline = clearTimeout(deadline); };
    socket.onclose = reconnect;
    pings = setInterval(ping, interval);
  }
  function ping() {
    if (socket.readyState !== WebSocket.OPEN || (deadline && !overwrites)) return;
    socket.send('ping');
    deadline = setTimeout(reconnect, timeout);
  }
  function stop() {
    clearInterval(pings);
    if (!keepsDeadline) deadline = clearTimeout(deadline);
    socket.onclose = null;
    socket.close();
  }
  function reconnect() {
    stop();
    retry = setTimeout(connect, 1000);
  }
  const replace = () => socket.readyState === WebSocket.OPEN && reconnect();
  window.addEventListener('online', () => (replaces ? setTimeout(replace, 3000) : ping()));
  connect();
  return () => { stop(); clearTimeout(retry); };
}`;

/** @param settings the page's settings in each project, by the project's name */
export async function simulateRaces(
  scenario: string,
  trials: number,
  settings: Record<string, string>,
): Promise<Result & { stderr: string; passed: (string | undefined)[] }> {
  const cwd = createTestFolder();
  writeTestFiles(cwd, { 'page.mjs': PAGE });
  const projects = Object.entries(settings).map(([name, setting]) => ({
    name,
    system: `./page.mjs:${setting}`,
    scenarios: [scenario],
    trials,
  }));
  writeTestConfigFile(cwd, { projects });
  const { stderr } = await flatline(['run', ...FLAGS], { cwd });
  const result = readLatestResult(cwd);
  const passed = result.scenarios.filter(({ checks }) => checks.every(({ verdict }) => verdict !== 'fail'));
  return { ...result, stderr, passed: passed.map(({ project }) => project) };
}
