/** Says what the ends of a connection system owe, given its `watchers` and what is known of its timeout. */
import type { ConnectionEndName, ConnectionSystemConfiguration, Ms, PatternConfiguration } from './model.ts';

/** How long a watcher without a known timeout may keep a silent connection. A judgement call. */
export const MAX_UNTIMED_SILENCE_MS: Ms = 300_000;
/** The silence of the scenario `silent`, if the timeout is taken to be one interval. */
const SILENT_INTERVALS = 10;

/** Returns the ends whose opinions are scored. Without a watcher, the client must still reconnect and stay up. */
export function listScoredEnds(watchers: readonly ConnectionEndName[]): readonly ConnectionEndName[] {
  return watchers.length > 0 ? watchers : ['client'];
}

/** Whether no timeout was given, and none follows from a heartbeat: there is none, or a slower keepalive acts. */
export function lacksKnownTimeout({ setup, params }: ConnectionSystemConfiguration): boolean {
  const measured = setup?.measured;
  if (!measured || params['timeout'] !== undefined) return false;
  if (measured.kind !== 'never-gives-up') return measured.kind === 'no-ping';
  const { interval, kernelTimeout = Infinity } = measured;
  return SILENT_INTERVALS * interval < kernelTimeout && kernelTimeout <= MAX_UNTIMED_SILENCE_MS;
}

/** Whether a scenario can rely on some end to give a silent connection up. */
export function noticesSilence(system: ConnectionSystemConfiguration): boolean {
  return system.watchers.length > 0 && !lacksKnownTimeout(system);
}

/** Whether the client's heartbeat may start only after an answer that the built-in server does not give. */
export function mayAwaitLogin(pattern: PatternConfiguration | undefined): boolean {
  if (pattern?.kind !== 'connection' || !lacksKnownTimeout(pattern)) return false;
  return pattern.setup?.protocol?.ignoresFirstMessage === true;
}
