/** Says what the ends of a connection system owe, given its `watchers` and what is known of its timeout. */
import type { ConnectionEndName, ConnectionSystemConfiguration, PatternConfiguration } from './model.ts';

/** Returns the ends whose opinions are scored. Without a watcher, the client must still reconnect and stay up. */
export function listScoredEnds(watchers: readonly ConnectionEndName[]): readonly ConnectionEndName[] {
  return watchers.length > 0 ? watchers : ['client'];
}

/** Whether no heartbeat was seen and no timeout was given, so that the system's times are placeholders. */
export function lacksKnownTimeout({ setup, params }: ConnectionSystemConfiguration): boolean {
  return setup?.measured?.kind === 'no-ping' && params['timeout'] === undefined;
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
