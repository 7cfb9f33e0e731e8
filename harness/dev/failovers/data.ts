/** The format of docs/failovers.json, which records how each system reacted to each fault. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import type { Failover } from '../../base/result/failovers.ts';
import type { Row } from '../../base/result/row.ts';
import type { WriteLoss } from '../../base/result/write-loss.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { MAX_LOAD_PER_CORE } from './products.ts';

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
  /** The highest 1-minute load average per core during the trial. */
  readonly peakLoad: number;
  /** Set if the system ran alone, because its trials had overloaded the host beside another system. */
  readonly alone?: true;
  /**
   * The number of the first client's acknowledged writes that were lost. Null if they could not be read back,
   * and absent if the system accepts no writes.
   */
  readonly lostWrites?: number | null;
  readonly failovers: readonly MeasuredFailover[];
}

export interface FailoverWithLoss extends Failover {
  /**
   * The writes that this fault lost. `outage.forgotten` cannot replace it, because that also covers writes
   * that a later fault wiped out.
   */
  readonly loss?: Omit<WriteLoss, 'mitigation'>;
}

export type MeasuredFailover = Omit<FailoverWithLoss, 'trial'>;

/** Returns what is stored of the result of a run with one trial. */
export function extractTrialMeasurements({
  failovers = [],
  losses = [],
  metrics,
}: Pick<Row, 'failovers' | 'losses' | 'metrics'>): Pick<FailoverTrialResult, 'lostWrites' | 'failovers'> {
  const hasWrites = failovers.some(({ outage }) => outage);
  return {
    ...(hasWrites && { lostWrites: metrics['writes_lost']?.value ?? null }),
    failovers: failovers.map(({ trial: _, ...failover }) => {
      const found = losses.find(({ fault }) => fault?.failover.at === failover.at)?.fault;
      if (!found) return failover;
      const { mitigation: __, ...loss } = found.loss;
      return { ...failover, loss };
    }),
  };
}

/** Returns whether a fault struck a complete cluster that took writes, and so counts as a sample. */
export function isCountedFailover({ early, downtime }: MeasuredFailover): boolean {
  return !early && !downtime?.duringOutage;
}

export function listCountedFailovers(
  trials: readonly FailoverTrialResult[],
  kind: Failover['kind'],
): FailoverWithLoss[] {
  return trials.flatMap(({ failovers }, trial) =>
    failovers
      .filter((failover) => failover.kind === kind && isCountedFailover(failover))
      .map((failover) => ({ ...failover, trial })),
  );
}

/**
 * Reads the stored measurements in file order. Returns an empty list if the file does not exist.
 * @throws if a trial exceeds the load limit, so that such a trial is never published
 */
export function readFailoverResults(file: string): SystemFailoverResults[] {
  if (!existsSync(file)) return [];
  const stored = JSON.parse(readFileSync(file, 'utf8')) as SystemFailoverResults[];
  const overloaded = stored.find(
    ({ trials }) => !trials.every(({ peakLoad }) => peakLoad < MAX_LOAD_PER_CORE),
  );
  if (overloaded)
    throw new FlatlineError(
      'invalid-file',
      `a trial of ${overloaded.system} has no peakLoad below ${MAX_LOAD_PER_CORE}`,
      { where: file, fix: 'delete that trial, and run npm run failovers' },
    );
  return stored;
}

/** Writes the measurements as JSON with one fault per line, so that a diff shows what is new. */
export function writeFailoverResults(file: string, systems: readonly SystemFailoverResults[]): void {
  const formatTrial = ({ failovers, ...about }: FailoverTrialResult): string =>
    `${JSON.stringify(about).slice(0, -1)},"failovers":[\n${failovers.map((failover) => JSON.stringify(failover)).join(',\n')}]}`;
  const formatSystem = ({ trials, ...about }: SystemFailoverResults): string =>
    `${JSON.stringify(about).slice(0, -1)},"trials":[\n${trials.map(formatTrial).join(',\n')}]}`;
  writeFileSync(file, systems.length === 0 ? '[]\n' : `[\n${systems.map(formatSystem).join(',\n')}\n]\n`);
}
