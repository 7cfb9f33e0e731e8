/** Plans a run again if a monitor shows only in its trials that no replay can follow it. */
import { detectorWrappers } from '../../../detectors/wrappers/index.ts';
import type { Candidate } from '../../base/model/candidate.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { isObjectDetector } from '../loading/kinds.ts';
import { DetectorRefusal } from '../monitors/refusal.ts';

export class ReplanNeeded extends FlatlineError {
  readonly label: string;

  constructor(label: string) {
    super('unsupported', `${label} has to run as an observer, because a replay cannot follow it`, {
      fix: 'run the scenario again with `flatline run`',
    });
    this.label = label;
  }
}

/** Throws if the monitor can have trials of its own. Otherwise, its row keeps the error of its replay. */
export function requestReplanning(candidate: Candidate): void {
  if (!(candidate.pattern || findHostingObstacle(candidate)))
    throw new ReplanNeeded(candidate.writtenLabel ?? candidate.label);
}

/** Returns why a configuration cannot have trials of its own, if it cannot. */
export function findHostingObstacle({ file, params }: Candidate): DetectorRefusal | undefined {
  if (isObjectDetector(file))
    return new DetectorRefusal('an observer runs in other processes', 'pass the path of its file');
  const wrapper = detectorWrappers.find(({ name }) => params[name] !== undefined)?.name;
  return wrapper === undefined
    ? undefined
    : new DetectorRefusal(`an observer has no deadlines for ${wrapper} to move`, `remove ${wrapper}`);
}

/** @param run gets the labels of the monitors that must run as observers */
export async function withReplanning<T>(
  run: (inexactLabels: readonly string[]) => Promise<T>,
  log: (line: string) => void,
): Promise<T> {
  for (const labels: string[] = []; ;) {
    try {
      return await run([...labels]);
    } catch (error) {
      if (!(error instanceof ReplanNeeded) || labels.includes(error.label)) throw error;
      labels.push(error.label);
      log(`${error.message}; starting again`);
    }
  }
}
