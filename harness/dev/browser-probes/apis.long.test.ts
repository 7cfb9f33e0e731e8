/** Runs the API probes in virtual time, and compares each result with that of Chromium. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeAll, expect, test } from 'vitest';
import {
  JSON_REPORTER_ONLY_FLAGS,
  readLatestResult,
  SINGLE_JOB_FLAGS,
  spawnFlatline,
} from '../testing/cli.ts';
import { readClientLog } from '../testing/page-project.ts';
import { writeTestFiles } from '../testing/projects.ts';
import { readChromiumRecording } from './recording.ts';

const SCENARIO = { stretch: false, trials: 1, warmup: '1ms', duration: '5m' };
const FLAGS = ['--simulate', '--keep-logs', '--out', 'out', ...SINGLE_JOB_FLAGS, ...JSON_REPORTER_ONLY_FLAGS];
/** The page's results where docs/reference/browser.md lists a limit. */
const DOCUMENTED_DIFFERENCES = {
  // The probe calls dispatchEvent() on an AbortSignal.
  'handler-attribute-position': '[{"threw":"TypeError"}]',
};

function parseResults(lines: readonly string[]): Record<string, string> {
  return Object.fromEntries(lines.map((line) => /^\S+ (\S+) (.*)$/s.exec(line).slice(1)));
}

const recorded = parseResults(readChromiumRecording('apis').tabs.apis);
let simulated: Record<string, string>;

beforeAll(async () => {
  const cwd = mkdtempSync(join(tmpdir(), 'flatline-api-probes-'));
  writeTestFiles(cwd, { 'apis.yaml': JSON.stringify(SCENARIO) });
  const system = join(import.meta.dirname, 'apis', 'system.js');
  const { exitCode, stderr } = await spawnFlatline(['run', './apis.yaml', '--system', system, ...FLAGS], {
    cwd,
  });
  expect(exitCode, stderr).toBe(0);
  const log = readClientLog(cwd, `${readLatestResult(cwd).scenarios[0].id}.1`);
  simulated = parseResults(log.filter((line) => line.startsWith('probe ')));
  return () => rmSync(cwd, { recursive: true, force: true });
});

test('each probe is recorded, and has finished in Chromium', () => {
  expect(Object.keys(simulated)).toEqual(Object.keys(recorded));
  expect(Object.values(recorded).filter((result) => result.startsWith('"unfinished'))).toEqual([]);
});

test.each(Object.keys(recorded))('%s', (name) => {
  expect(simulated[name]).toBe(DOCUMENTED_DIFFERENCES[name] ?? recorded[name]);
});
