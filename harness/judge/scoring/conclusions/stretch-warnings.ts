/** Tells the author of a scenario that its times were stretched, or no longer are. */
import type { ScenarioIdentity, ScenarioStretch } from '../../../base/model/scenario-identity.ts';
import type { ResultWarning } from '../../../base/result.ts';

const KEEP_TIMES_ADVICE = 'set `stretch: false` to keep the times as written';

const WARNINGS: Readonly<Record<ScenarioStretch['kind'], ResultWarning>> = {
  all: {
    id: 'stretched',
    message: 'phases and faults were stretched, so that each fault lasts long enough to be detected',
    advice: KEEP_TIMES_ADVICE,
  },
  crashes: {
    id: 'stretched-crashes',
    message: 'crashes were stretched, so that the slowest heartbeat can detect them',
    advice: KEEP_TIMES_ADVICE,
  },
};

export function warnOfStretch({ name, stretch }: ScenarioIdentity): ResultWarning[] {
  if (!stretch) return [];
  return [{ ...WARNINGS[stretch.kind], subjects: [`${name} (${stretch.factor}×)`] }];
}

/** Explains a problem of planning that the times in the scenario's file do not show. */
export function describeStretch({ kind, factor }: ScenarioStretch): string {
  const { message, advice } = WARNINGS[kind];
  return `${message} (${factor}×); ${advice}`;
}

export function isStretchWarning({ id }: ResultWarning): boolean {
  return Object.values(WARNINGS).some((warning) => warning.id === id);
}
