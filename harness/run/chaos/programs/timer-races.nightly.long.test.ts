/** Bugs that show only if something comes while a deadline is pending, each with its correct twin. */
import { expect, test } from 'vitest';
import { flatline, readLatestResult } from '../../../dev/testing/cli.ts';
import { createTestFolder, writeTestConfigFile, writeTestFiles } from '../../../dev/testing/projects.ts';
import { FLAGS } from '../../../dev/testing/stale-feed.ts';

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

async function simulate(scenario, trials, settings) {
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

test('a reset just before a deadline finds the stale timer that a greeting hides', async () => {
  const settings = { broken: 'keepsDeadline=true', correct: 'keepsDeadline=false' };
  const { passed, failures, shrunk, stderr } = await simulate('heartbeat-steps', 1, settings);
  expect(passed).toEqual(['correct']);
  expect(failures).toMatchObject([{ diagnosis: { rule: 'stale-timer' } }]);
  expect(shrunk[0].faults).toMatchObject([{ kind: 'hold' }, { fault: 'reset' }]);
  expect(stderr).toMatch(/\d+ variants tried/);
});

test('an event during a ping finds an overwritten deadline, and a page may still replace its connection', async () => {
  const settings = { broken: 'overwrites=true', replacing: 'replaces=true' };
  const { passed, failures, shrunk } = await simulate('page-event-steps', 3, settings);
  expect(passed).toEqual(['replacing']);
  expect(failures).toMatchObject([{ diagnosis: { rule: 'overwritten-timer' } }]);
  expect(shrunk).toMatchObject([{ rule: 'stability' }]);
});
