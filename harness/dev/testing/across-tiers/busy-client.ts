/** Plants bugs in a system whose client sends ten messages a second beside its heartbeats. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Failure } from '../../../base/result/failure.ts';
import { flatline, JSON_REPORTER_ONLY_FLAGS, readLatestResult, SINGLE_JOB_FLAGS } from '../cli.ts';
import { PLANTED_BUGS } from '../planted-bugs.ts';
import { plantBug, writeProject } from './diagnoses.ts';

const HEALTHY = readFileSync(new URL('../subjects/deadline-heartbeat.js', import.meta.url), 'utf8');
const GREETING = "send('hello');";
const TRAFFIC = `
  if (!socket.server) {
    const moves = setInterval(() => socket.writable && send('{"type":"cursor","x":100,"y":200}'), 100);
    socket.on('close', () => clearInterval(moves));
  }`;

/** Each bug must get the diagnosis that it gets without the traffic, and the healthy system must pass. */
export function defineBusyClientTests(names: readonly string[]): void {
  const cwd = mkdtempSync(join(tmpdir(), 'flatline-busy-client-'));
  afterAll(() => rmSync(cwd, { recursive: true, force: true }));
  const bugs = names.map((name) => PLANTED_BUGS.find((bug) => bug.name === name)!);
  let failures: readonly Failure[] = [];
  beforeAll(async () => {
    const busy = plantBug(HEALTHY, { name: 'busy', edits: [[GREETING, GREETING + TRAFFIC]] });
    const scenarios = [...new Set(bugs.map(({ scenario }) => scenario))];
    const projects = [
      ...bugs.map((bug) => writeProject(cwd, bug, plantBug(busy, bug))),
      ...scenarios.map((scenario, i) => writeProject(cwd, { name: `healthy-${i}`, scenario }, busy)),
    ];
    writeFileSync(join(cwd, 'flatline.config.mjs'), `export default ${JSON.stringify({ projects })};`);
    const flags = ['--config', 'flatline.config.mjs', '--out', 'out', ...JSON_REPORTER_ONLY_FLAGS];
    const { exitCode, stderr } = await flatline(['run', '--simulate', ...flags, ...SINGLE_JOB_FLAGS], {
      cwd,
    });
    expect(exitCode, stderr).toBe(1);
    failures = readLatestResult(cwd).failures!;
  });

  test.each(bugs)('$name is found in a busy client', ({ name, rule }) => {
    const own = failures.filter(({ row }) => row === name);
    expect(own.map(({ diagnosis }) => diagnosis?.rule)).toContain(rule);
  });

  test('the healthy busy client has no failure', () => {
    const others = failures.filter(({ row }) => !names.includes(row));
    expect(others.map(({ headline }) => headline)).toEqual([]);
  });
}
