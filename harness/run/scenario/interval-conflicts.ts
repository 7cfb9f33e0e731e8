/** Rejects `--interval` for subjects that set their own heartbeat interval. */
import type { PatternConfiguration } from '../../base/model/candidate.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { SYSTEM_MODEL_PREFIX } from '../../candidates/loading/lineups.ts';
import type { RequestedRealSystems } from '../../candidates/programs/real-systems.ts';

export function rejectIntervalWithSystems({ written }: RequestedRealSystems): never {
  const [name] = written[0]!.split(':');
  throw new FlatlineError(
    'conflicting-options',
    'a real system takes its heartbeat interval from its own settings',
    {
      where: 'flag --interval',
      fix: `change that setting with --system "${name}:<setting>=<value>|<value>" (see: flatline explain ${SYSTEM_MODEL_PREFIX}${name}), or sweep its model with -d ${SYSTEM_MODEL_PREFIX}${name} --interval`,
    },
  );
}

/**
 * Throws if any protocol sets its own `interval` parameter, which conflicts with `--interval`.
 * @param where the flag or file that names the protocols
 */
export function rejectPatternIntervals(patterns: readonly PatternConfiguration[], where: string): void {
  const fixed = patterns.find(({ writtenParams = {} }) => 'interval' in writtenParams);
  if (!fixed) return;
  throw new FlatlineError(
    'conflicting-options',
    `the protocol "${fixed.label}" sets its own heartbeat interval`,
    {
      where: `flag --interval and ${where}`,
      fix: `remove --interval, or remove interval= from the protocol, as in -p ${fixed.name}`,
    },
  );
}
