/** Formats the "commands" check of `flatline doctor`: which faults this machine can give to any program. */

import { hasProcFiles } from '../../../base/platform/proc.ts';
import { hasSignals } from '../../../base/platform/signals.ts';
import type { WallClockSupport } from '../../../run/programs/connection/command/wall-clock-library.ts';
import type { ChecklistItem } from '../checklist.ts';

/** The `commands` field of `flatline doctor --json`. */
export interface CommandSupport {
  readonly traffic: boolean;
  readonly stall: boolean;
  readonly wallClock: boolean;
  readonly overhead: boolean;
  readonly kernelNetwork: boolean;
}

const FEATURE_NAMES: Readonly<Record<keyof CommandSupport, string>> = {
  traffic: 'traffic',
  stall: 'stalls',
  wallClock: 'wall-clock steps (not for Go or static programs)',
  overhead: 'CPU time and memory',
  kernelNetwork: '--kernel-network',
};

export function describeCommandSupport(wallClock: WallClockSupport, hasSandbox: boolean): CommandSupport {
  return {
    traffic: true,
    stall: hasSignals(),
    wallClock: wallClock.kind === 'library',
    overhead: hasProcFiles(),
    kernelNetwork: hasSandbox,
  };
}

/** The check of the sandbox names the remedy for a missing kernel network. */
export function buildCommandsChecklistItem(
  support: CommandSupport,
  wallClock: WallClockSupport,
): ChecklistItem {
  const available = Object.entries(FEATURE_NAMES).filter(
    ([feature]) => support[feature as keyof CommandSupport],
  );
  return {
    name: 'commands',
    text: `programs in other languages get: ${available.map(([, name]) => name).join(', ') || 'nothing'}`,
    problem:
      wallClock.kind === 'unavailable' &&
      `no wall-clock steps, because ${wallClock.reason}: ${wallClock.fix}`,
  };
}
