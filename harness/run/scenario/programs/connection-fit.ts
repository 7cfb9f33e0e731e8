/**
 * Skips or adapts a scenario, as its keys `needs` and `adapt` say, if a connection system lacks a timeout, a
 * heartbeat or a way to send.
 */
import { isDeepStrictEqual } from 'node:util';
import type { ConnectionSystemConfiguration, PatternConfiguration } from '../../../base/model/candidate.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import type { FaultSpec, Scenario } from '../../../base/model/scenario.ts';
import { lacksKnownTimeout, MAX_UNTIMED_SILENCE_MS, noticesSilence } from '../../../base/watching.ts';
import { createSkipError, NeedsEventStreamError } from '../inapplicable.ts';
import { MAX_TRIAL_MS } from '../plan.ts';
import { returnsQuickly, withQuickReturn } from './quick-return.ts';

type Phase = Scenario['phases'][number];

/** A share of a placeholder could exceed any time limit of the program. As in `slow-handshake`. */
const MAX_UNSCALED_DELAY_MS: Ms = 250;

/** Throws if a scenario has nothing to judge in any of the systems. */
export function rejectIfNothingToJudge(scenario: Scenario, patterns: readonly PatternConfiguration[]): void {
  const systems = patterns.filter((pattern) => pattern.kind === 'connection');
  if (systems.length === 0) return;
  const { name, needs = [] } = scenario;
  if (returnsQuickly(scenario, systems)) return;
  if (needs.includes('event-stream') && systems.every(({ setup }) => setup?.transport !== 'event-stream')) {
    const reason = 'needs an event stream, and none was seen';
    const fix = 'choose another scenario';
    throw new NeedsEventStreamError(
      { code: 'unsupported', message: `${name} ${reason}`, where: 'flag --system', fix },
      reason,
    );
  }
  if (needs.includes('own-client') && systems.every(({ setup }) => setup?.builtInPeer === 'client'))
    throw createSkipError(name, 'tests the client, which is built in', 'export a `client` of your own');
  if (needs.includes('watcher') && systems.every(({ watchers }) => watchers.length === 0))
    throw createSkipError(name, 'tests only silence, and `watchers` is empty', 'add an end to `watchers`');
  if (needs.includes('timeout') && systems.every(lacksKnownTimeout))
    throw createSkipError(
      name,
      'tests the timeout, and none was seen',
      'add a heartbeat, or export `settings`',
    );
}

export function fitToConnectionSystems(
  scenario: Scenario,
  patterns: readonly PatternConfiguration[],
): Scenario {
  const systems = patterns.filter((pattern) => pattern.kind === 'connection');
  if (systems.length === 0) return scenario;
  const { adapt = [] } = scenario;
  let fitted = returnsQuickly(scenario, systems) ? withQuickReturn(scenario) : scenario;
  if (adapt.includes('server-timeout')) fitted = outlastServerTimeout(fitted, systems);
  if (adapt.includes('optional-silence') && !systems.some(noticesSilence))
    fitted = withNoticeableFaults(fitted, systems);
  if (adapt.includes('untimed-silence') && systems.every(lacksKnownTimeout))
    fitted = withUntimedSilence(fitted);
  const hasOptionalTraffic =
    adapt.includes('optional-traffic') ||
    (adapt.includes('optional-replies') && systems.every(downloadsWithoutSending));
  return hasOptionalTraffic ? { ...fitted, hasOptionalTraffic } : fitted;
}

function withNoticeableFaults(
  scenario: Scenario,
  systems: readonly ConnectionSystemConfiguration[],
): Scenario {
  const phases = scenario.phases.map(withoutSilence);
  // The end of a refused connection is no detection time.
  const truth = goesOffline(phases[0]!)
    ? scenario.truth
    : { ...scenario.truth, partitioned: 'trust' as const };
  return {
    ...scenario,
    truth,
    phases: systems.every(lacksKnownTimeout) ? phases.map(withShortDelays) : phases,
  };
}

/** A built-in server that sends data needs to hear nothing, unless the file states its limit. */
function downloadsWithoutSending({ setup }: ConnectionSystemConfiguration): boolean {
  return setup?.protocol?.hasMessage === true && setup.protocol.serverTimeout === undefined;
}

/** A client that sends no heartbeats is dropped only after the limit that its file states. */
function outlastServerTimeout(
  scenario: Scenario,
  systems: readonly ConnectionSystemConfiguration[],
): Scenario {
  const lengths = systems.map(({ setup: { protocol, measured } = {}, timeout }) => {
    if (protocol?.serverTimeout === undefined || protocol.expectsHeartbeats) return 0;
    const silentFrom = measured?.kind === 'no-ping' ? (measured.lastMessageAt ?? 0) : 0;
    return Math.min(silentFrom + protocol.serverTimeout + timeout, MAX_TRIAL_MS - scenario.warmup);
  });
  const last = scenario.phases.at(-1)!;
  const phases = scenario.phases.with(-1, { ...last, for: Math.max(last.for, ...lengths) });
  return { ...scenario, phases };
}

/** A system that promises no time is not late, as long as it acts before the silence ends. */
function withUntimedSilence(scenario: Scenario): Scenario {
  return {
    ...scenario,
    hint: 'No timeout was seen. Add a heartbeat that has one, or leave an end that needs none out of `watchers`, which may be empty.',
    phases: scenario.phases.map((phase) => {
      const demand = phase.expect.find(({ suspected }) => suspected);
      if (!demand?.suspected) return phase;
      const { nodes, by } = demand.suspected;
      const others = phase.expect.filter(({ suspected }) => !isDeepStrictEqual(suspected?.nodes, nodes));
      return {
        ...phase,
        for: MAX_UNTIMED_SILENCE_MS,
        expect: [{ suspected: { nodes, by }, level: demand.level }, ...others],
      };
    }),
  };
}

/** A page that goes offline needs no timeout to suspect its server, because the browser tells it. */
function withoutSilence(phase: Phase): Phase {
  return {
    ...phase,
    faults: phase.faults.map(toNoticeableFault),
    expect: phase.expect.filter(({ suspected }) => goesOffline(phase) || !suspected),
  };
}

function goesOffline({ faults }: Phase): boolean {
  return faults.some(({ fault }) => fault === 'offline');
}

function toNoticeableFault(spec: FaultSpec): FaultSpec {
  switch (spec.fault) {
    case 'partition':
      return { ...spec, kind: 'refuse' };
    case 'forget':
      return { ...spec, fault: 'close' };
    case 'offline':
      return { ...spec, address: 'same' };
    default:
      return spec;
  }
}

function withShortDelays(phase: Phase): Phase {
  const faults = phase.faults.map((spec) =>
    spec.fault === 'latency' ? { ...spec, maxDelay: MAX_UNSCALED_DELAY_MS } : spec,
  );
  return { ...phase, faults };
}
