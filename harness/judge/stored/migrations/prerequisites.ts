/** Recovers `buildsOn`. Up to 0.10, a scenario without that key got its prerequisites from its name. */
import type { ScenarioResult } from '../../../base/result.ts';

const BUILT_ON_SILENT = ['silent-sending', 'silent-receiving', 'frozen', 'sleep', 'clock-back', 'reconnect'];

const BUILT_ON_IDLE = [
  'silent',
  'only-sends',
  'only-receives',
  'jitter',
  'slow-upload',
  'slow-download',
  'short-stall',
  'client-stall',
  'server-stall',
  'clock-forward',
  'hidden',
  'hidden-sending',
  'page-freeze',
  'offline',
  'reset-mid-ping',
  'server-restart',
  'deployment',
  'long-outage',
  'two-hour-outage',
  'no-answer',
  'slow-handshake',
  'reset-backlog',
  'accept-and-close',
  'nat',
  'idle-timeout',
  'fifty-reconnects',
  'many-clients',
  'handshake-steps',
  'heartbeat-steps',
  'reconnect-steps',
  'call-steps',
  'call-after-outage',
  'page-event-steps',
  'day',
];

export function recoverPrerequisites(scenario: ScenarioResult): Pick<ScenarioResult, 'buildsOn'> {
  if (scenario.buildsOn || scenario.cluster !== 'real') return {};
  const buildsOn = listPrerequisitesByName(scenario);
  return buildsOn.length > 0 ? { buildsOn } : {};
}

function listPrerequisitesByName({ name, isTimedForCluster }: ScenarioResult): string[] {
  if (isTimedForCluster) return name === 'cluster-idle' ? [] : ['cluster-idle'];
  if (BUILT_ON_SILENT.includes(name)) return ['idle', 'silent'];
  return BUILT_ON_IDLE.includes(name) ? ['idle'] : [];
}
