/** `flatline tune --test`: settings are chosen on one recording and measured on another, instead of on the halves of one. */
import { FlatlineError } from '../../base/util/errors.ts';
import { formatDurationExact } from '../../base/util/format-time.ts';
import type { ReplayRequest } from './grid.ts';
import { type Heartbeats, heartbeatsFor, type NamedTrace } from './in-use.ts';
import { fingerprint, type ReplayInput } from './replay-input.ts';
import type { SettingResult } from './result.ts';

/** Recorders keep their interval only roughly. */
const TOLERANCE = 0.05;

/** Throws if settings that were chosen on the first recording cannot be measured on the other one. */
export function otherRecording(request: ReplayRequest, first: ReplayInput, named: NamedTrace): Heartbeats {
  const other = heartbeatsFor(request, named);
  const wanted = first.interval;
  const found = other.input.interval;
  if (Math.abs(found / wanted - 1) > TOLERANCE)
    throw new FlatlineError(
      'not-comparable',
      `the first trace has a heartbeat interval of ${formatDurationExact(wanted)}, but the test trace has ${formatDurationExact(found)}`,
      { where: named.file, fix: 'use traces with the same heartbeat interval' },
    );
  if (fingerprint(first) === fingerprint(other.input))
    throw new FlatlineError('conflicting-options', 'the test trace is the same as the first trace', {
      where: named.file,
      fix: 'pass a different test trace, or omit it to select on one half of the trace and test on the other',
    });
  return other;
}

/** The figures of a setting on the other recording. Instead of halves, they have those of both recordings. */
export function measuredThere(chosen: SettingResult, tested: SettingResult): SettingResult {
  const [before, after] = [chosen, tested].map(({ halves: _, ...figures }) => figures);
  return { ...tested, halves: [before!, after!] };
}
