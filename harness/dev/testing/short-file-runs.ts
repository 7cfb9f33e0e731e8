/** Simulates the files that `writeShortFile()` writes, and reads their warnings. */
import { flatline, JSON_REPORTER_ONLY_FLAGS, readLatestResult, SINGLE_JOB_FLAGS } from './cli.ts';

export const withFeed = (options = '', more = '') =>
  `export const client = () => openFeed({ ${options} });\n${more}`;

export async function simulate(cwd: string, ...words: string[]) {
  const flags = ['--simulate', '--out', 'out', ...SINGLE_JOB_FLAGS, ...JSON_REPORTER_ONLY_FLAGS];
  return flatline(['run', ...words, '--system', './system.mjs', ...flags], { cwd });
}

export const listWarnings = (cwd: string) =>
  readLatestResult(cwd).scenarios.flatMap(({ warnings }) => warnings);
export const findWarning = (cwd: string, id: string) =>
  listWarnings(cwd).find((warning) => warning.id === id)?.message;
