/**
 * Until 0.7.0, a scenario's name decided which other scenarios in its directory were its prerequisites. That
 * still holds for stored runs and users' files without `buildsOn`. These lists record that release, and never
 * grow.
 */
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

export function listReleasedPrerequisites({ name, isTimedForCluster }: ScenarioResult): string[] {
  if (isTimedForCluster) return name === 'cluster-idle' ? [] : ['cluster-idle'];
  if (BUILT_ON_SILENT.includes(name)) return ['idle', 'silent'];
  return BUILT_ON_IDLE.includes(name) ? ['idle'] : [];
}
