/** Fits the built-in scenarios to what a connection system lacks: a timeout, a heartbeat or a way to send. */
import type {
  ConnectionSystemConfiguration,
  FaultSpec,
  Ms,
  PatternConfiguration,
  Scenario,
} from '../../base/model.ts';
import { lacksKnownTimeout, MAX_UNTIMED_SILENCE_MS, noticesSilence } from '../../base/watching.ts';
import { isBuiltInScenarioFile } from './find.ts';
import { createSkipError } from './inapplicable.ts';
import { MAX_TRIAL_MS } from './plan.ts';

type Phase = Scenario['phases'][number];

/** Without their silence, these would only repeat other scenarios. */
const ABOUT_SILENCE = ['silent', 'silent-sending', 'silent-receiving', 'sleep', 'nat', 'no-answer'];
/** These ask only whether a delay makes the timeout fire. */
const ABOUT_TIMEOUT = [
  'jitter',
  'slow-upload',
  'slow-download',
  'short-stall',
  'client-stall',
  'server-stall',
];
/** These test more than their silence, and than the delays that they scale to the timeout. */
const WITH_OPTIONAL_SILENCE = [
  'frozen',
  'offline',
  'clock-back',
  'reset-mid-ping',
  'reset-backlog',
  'reconnect',
  'fifty-reconnects',
];
/** Traffic only makes the bugs of these easier to hit. */
const WITH_OPTIONAL_TRAFFIC = ['sleep', 'clock-forward'];

/** A share of a placeholder could exceed any time limit of the program. As in `slow-handshake`. */
const MAX_UNSCALED_DELAY_MS: Ms = 250;

/** Throws if a built-in scenario has nothing to judge in any of the systems. */
export function rejectIfNeedsTimeout(scenario: Scenario, patterns: readonly PatternConfiguration[]): void {
  const systems = listFittedSystems(scenario, patterns);
  if (systems.length === 0) return;
  const { name } = scenario;
  if (ABOUT_SILENCE.includes(name) && systems.every(({ watchers }) => watchers.length === 0))
    throw createSkipError(name, 'tests only silence, and `watchers` is empty', 'add an end to `watchers`');
  const needsTimeout = name !== 'silent' && [...ABOUT_SILENCE, ...ABOUT_TIMEOUT].includes(name);
  if (needsTimeout && systems.every(lacksKnownTimeout))
    throw createSkipError(
      name,
      'tests the timeout, and none was seen',
      'add a heartbeat, or export `settings`',
    );
}

/** Returns a user's own scenario as it is written. */
export function fitToConnectionSystems(
  scenario: Scenario,
  patterns: readonly PatternConfiguration[],
): Scenario {
  const systems = listFittedSystems(scenario, patterns);
  if (systems.length === 0) return scenario;
  if (scenario.name === 'idle') return outlastServerTimeout(scenario, systems);
  if (scenario.name === 'silent')
    return systems.every(lacksKnownTimeout) ? withUntimedSilence(scenario) : scenario;
  if (WITH_OPTIONAL_TRAFFIC.includes(scenario.name)) return { ...scenario, hasOptionalTraffic: true };
  if (scenario.name === 'slow-download' && systems.every(downloadsWithoutSending))
    return { ...scenario, hasOptionalTraffic: true };
  if (systems.some(noticesSilence) || !WITH_OPTIONAL_SILENCE.includes(scenario.name)) return scenario;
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

function listFittedSystems(
  { file }: Scenario,
  patterns: readonly PatternConfiguration[],
): ConnectionSystemConfiguration[] {
  return isBuiltInScenarioFile(file) ? patterns.filter((pattern) => pattern.kind === 'connection') : [];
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
  const phases = scenario.phases.map((phase) => ({ ...phase, for: Math.max(phase.for, ...lengths) }));
  return { ...scenario, phases };
}

/** A system that promises no time is not late, as long as it acts before the silence ends. */
function withUntimedSilence(scenario: Scenario): Scenario {
  return {
    ...scenario,
    hint: 'No timeout was seen. Add a heartbeat that has one, or leave an end that needs none out of `watchers`, which may be empty.',
    phases: scenario.phases.map((phase) => ({
      ...phase,
      for: MAX_UNTIMED_SILENCE_MS,
      expect: [{ suspected: { nodes: 'all', by: 'all' }, level: 'fail' }],
    })),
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
