/** What a system accepts, whether it is written in a file or on the command line. */
import { FlatlineError } from '../../../base/util/errors.ts';
import { formatDurationExact } from '../../../base/util/format-time.ts';
import { defaultsOf, type System, type Values } from '../model/define.ts';
import { modelProblem } from '../model/load.ts';
import { bareOf, parseValue, shown } from './value.ts';

/** Where a value was written, and the code of errors about it. */
interface Place {
  readonly code: 'invalid-file' | 'invalid-value';
  readonly where: string;
  readonly fix?: string | undefined;
}

/** The value of a setting as people write it. Throws if it is none, or if the system cannot run with it. */
export function readValue(
  system: System,
  name: string,
  text: string,
  { code, where, fix }: Place,
  bare = bareOf(system.settings[name]!) ?? 'ms',
): number {
  const value = parseValue(text.replace(/^(["'])(.*)\1$/, '$2'), bare);
  const written = shown(text);
  const not = written === undefined ? '' : `, not ${written}`;
  const problem =
    value === undefined ? undefined : modelProblem(system.model({ ...defaultsOf(system), [name]: value }));
  const meaning = system.settings[name]!.off?.[text.trim().toLowerCase()];
  if (meaning !== undefined && (value === undefined || problem))
    throw new FlatlineError(code, `${name} is ${text.trim()}: ${meaning}`, { where });
  if (value === undefined) {
    const { unit } = system.settings[name]!;
    const expected = {
      duration: 'a duration such as 3s',
      ms: 'a number of milliseconds',
      s: 'a number of seconds',
      min: 'a number of minutes',
      number: 'a number',
    }[unit === 'duration' ? unit : bare];
    throw new FlatlineError(code, `${name} must be ${expected}${not}`, { where, fix });
  }
  if (!problem) return value;
  throw new FlatlineError(code, `${name} ${problem.message.replace(/, not .*$/, '')}${not}`, { where });
}

/** Throws if the system does not accept these values together. */
export function checkTogether(system: System, values: Values, { code, where, fix }: Place): void {
  const problem = problemOf(system, values);
  if (problem === undefined) return;
  throw new FlatlineError(code, `${system.title} cannot run with these settings: ${problem}`, { where, fix });
}

/** Throws if peers are suspected between any two heartbeats, although the system accepts that. Nothing else about such values has a meaning. */
export function checkSilence(system: System, values: Values, where: string): void {
  const { holder, ...own } = system.model(values);
  // the holder of a lease tries to renew it more often than others look
  const hasty = [own, ...(holder ? [holder] : [])].find(
    ({ use, interval, with: { timeout } }) => use === 'fixed' && Number(timeout) <= interval,
  );
  if (!hasty) return;
  const [every, silence] = [hasty.interval, Number(hasty.with['timeout'])].map(formatDurationExact);
  throw new FlatlineError(
    'invalid-value',
    `${system.title}: ${system.warning?.(values) ?? 'the timeout expires before the next heartbeat, so live peers are suspected'}\n  heartbeat interval ${every}, timeout ${silence}`,
    { where, fix: 'use a longer timeout or a shorter heartbeat interval' },
  );
}

export function problemOf(system: System, values: Values): string | undefined {
  return system.problem?.(values) ?? modelProblem(system.model(values))?.message;
}
