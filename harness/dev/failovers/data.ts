/** The format of docs/failovers.json, which records how each system reacted to each fault. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import type { Failover } from '../../base/result/failovers.ts';

export interface SystemFailoverResults {
  /** The name of the system, as passed to `--system`. */
  readonly system: string;
  /** The programs that ran, each with its version. The main program comes first. */
  readonly programs: readonly string[];
  /** A hash of the scenario and of how the system is started. */
  readonly setup: string;
  readonly trials: readonly FailoverTrialResult[];
}

/**
 * One trial of the failover scenario. The first trials inject each kind of fault once. Later trials inject
 * only the kinds that still lack valid samples.
 */
export interface FailoverTrialResult {
  /** The date of the trial, as in 2026-12-24. */
  readonly date: string;
  /** The host's load average per core at the end of the trial. Above 1, processes had to wait for a CPU. */
  readonly load: number;
  readonly failovers: readonly MeasuredFailover[];
}

export type MeasuredFailover = Omit<Failover, 'trial'>;

/** Reads the stored measurements in file order. Returns an empty list if the file does not exist. */
export function readFailoverResults(file: string): SystemFailoverResults[] {
  return existsSync(file) ? (JSON.parse(readFileSync(file, 'utf8')) as SystemFailoverResults[]) : [];
}

/** Writes the measurements as JSON with one fault per line, so that a diff shows what is new. */
export function writeFailoverResults(file: string, systems: readonly SystemFailoverResults[]): void {
  const formatTrial = ({ failovers, ...about }: FailoverTrialResult): string =>
    `${JSON.stringify(about).slice(0, -1)},"failovers":[\n${failovers.map((failover) => JSON.stringify(failover)).join(',\n')}]}`;
  const formatSystem = ({ trials, ...about }: SystemFailoverResults): string =>
    `${JSON.stringify(about).slice(0, -1)},"trials":[\n${trials.map(formatTrial).join(',\n')}]}`;
  writeFileSync(file, `[\n${systems.map(formatSystem).join(',\n')}\n]\n`);
}
