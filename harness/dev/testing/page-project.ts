/** Creates a project in which a subject for the browser environment finds `ws`, but no DOM of its own. */
import {
  copyFileSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { EXIT_CODES } from '../../base/util/errors.ts';
import { flatline, readLatestResult } from './cli.ts';
import { writeTestFiles } from './projects.ts';

/** Returns the directory, in which the subject is `subject.mjs`. */
export function createPageProject(subject: 'page-probe' | 'page-heartbeat' | 'careful-page'): string {
  const cwd = realpathSync(mkdtempSync(join(tmpdir(), 'flatline-page-')));
  copyFileSync(new URL(`subjects/${subject}.js`, import.meta.url), join(cwd, 'subject.mjs'));
  mkdirSync(join(cwd, 'node_modules'));
  symlinkSync(dirname(fileURLToPath(import.meta.resolve('ws'))), join(cwd, 'node_modules', 'ws'));
  return cwd;
}

/** Needs a run with `--keep-logs --out out`. */
export function readClientLog(cwd: string, trial: string): string[] {
  return readFileSync(join(cwd, 'out', 'latest', 'traces', trial, 'client.log'), 'utf8').split('\n');
}

/** Simulates the source of a connection file in a temporary project from `createPageProject`. */
export async function simulateSource(source: string, words: string, settings = '') {
  const cwd = createPageProject('careful-page');
  writeTestFiles(cwd, { 'subject.mjs': source });
  const flags = `--system ./subject.mjs${settings} --simulate --out out --reporter terminal,json`;
  try {
    const run = await flatline(`run ${words} ${flags}`.split(' '), { cwd });
    const result = run.exitCode === EXIT_CODES.input ? undefined : readLatestResult(cwd);
    return { ...run, result, failures: result?.failures ?? [] };
  } finally {
    rmSync(cwd, { recursive: true });
  }
}

export function findLine(source: string, text: string): number {
  return source.split('\n').findIndex((line) => line.includes(text)) + 1;
}
