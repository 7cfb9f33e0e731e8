/** Loads a user's observer into a live node, where it has the real timers and clocks of that process. */

import { dirname, join } from 'node:path';
import type { DetectorDefinition } from '../../../base/detector.ts';
import type { ObserverConfiguration } from '../../../base/model/candidate.ts';
import { loadUserCode, runUserCode } from '../../../base/side-effects/contain.ts';
import { importLatestModule } from '../../../base/util/modules.ts';
import {
  getPollPeriod,
  type ObserverOutput,
  type ObserverProcess,
  type RunningObserver,
} from '../../../candidates/observers/host.ts';
import { startObserver } from '../../../candidates/observers/start.ts';
import type { Pattern, PatternNode } from '../../../catalogue/patterns/define.ts';
import { createObserverPattern } from '../observer-pattern.ts';
import type { ObserverRole } from '../observer-role.ts';
import type { PatternNodeConfig } from './messages.ts';
import { openStoreFile } from './store-file.ts';

/** @param onFailure called once, for an error that would have ended the observer's process */
export async function loadLiveObserver(
  configuration: ObserverConfiguration,
  role: ObserverRole,
  { self, nodes, interval, journal }: PatternNodeConfig,
  onFailure: (error: unknown) => void,
): Promise<Pattern> {
  const { file, params } = configuration;
  const { peers, schedules } = role;
  const module = peers.length > 0 ? await loadUserCode(file, () => importLatestModule(file)) : undefined;
  let isAlive = true;
  const fail = (error: unknown): void => {
    if (isAlive) onFailure(error);
    isAlive = false;
  };
  const run = (call: () => void): void => {
    try {
      if (isAlive) runUserCode(fail, call);
    } catch (error) {
      fail(error);
    }
  };
  const process: ObserverProcess = {
    admits: () => isAlive,
    fail,
    openScope(poll) {
      const timer = setInterval(() => run(poll), getPollPeriod(interval));
      return { enter: () => undefined, isForeign: false, close: () => clearInterval(timer) };
    },
  };
  const start = (_: PatternNode, output: ObserverOutput): RunningObserver => {
    const roundTrip = schedules.some(({ kind }) => kind === 'poll') || undefined;
    const subject = { definition: module!.default as DetectorDefinition, params, interval, roundTrip };
    const store = openStoreFile(join(dirname(journal), `${self}.store`));
    let observer: RunningObserver | undefined;
    run(() => {
      observer = startObserver(subject, { ...output, peers, store, process });
    });
    return {
      heartbeat: (peer, heartbeat) => run(() => observer!.heartbeat(peer, heartbeat)),
      reply: (peer, id) => run(() => observer!.reply(peer, id)),
    };
  };
  return createObserverPattern({ configuration, nodes, getRole: () => role, start });
}
