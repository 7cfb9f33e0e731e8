import type { SystemLogParser } from './logs/events.ts';
import { logLines } from './logs/lines.ts';
import { defineSystem, durationSetting, numberSetting, type System } from './model/define.ts';
import type { UnmodelledStatement } from './model/unmodelled.ts';
import { unmodelledKey, unmodelledStatement } from './model/unmodelled.ts';
import { defineRealSerfSystem } from './run/serf.ts';
import type { RealSystemDefinition } from './run/shared/define.ts';
import { modelSuspicion } from './swim-suspicion.ts';

type Pool = 'lan' | 'wan';

const FAILED_PROBE = /\bSuspect \S+ has failed, no acks received/;

/**
 * Builds the log parser for memberlist, Serf and Consul. The line "Suspect … has failed" is not counted as a
 * suspicion, because the log does not say when such a suspicion ends.
 * @param ownPool the gossip pool whose lines are read; Consul servers belong to two pools and log about both
 */
function buildMembershipLog(ownPool?: Pool): SystemLogParser {
  const { read, ...log } = logLines({
    suspicion: 'EventMemberFailed',
    suspect: [
      /(?:EventMemberFailed:|memberlist: Marking) (?<peer>\S+)/,
      // Programs with their own logger, such as Loki, omit the "memberlist:" prefix.
      /(?<!memberlist: )\bMarking (?<peer>\S+) as failed, suspect timeout reached/,
    ],
    trust: [/EventMemberJoin: (?<peer>\S+)/],
    routine: [
      FAILED_PROBE,
      /\bRefuting an? \w+ message/,
      // Consul's Raft lines are not about gossip. Raft has separate timeouts.
      /\braft: /,
    ],
  });
  return {
    ...log,
    read(line) {
      const [, pool] = /\.(lan|wan): (?:serf|memberlist):/.exec(line) ?? [];
      if (ownPool && pool && pool !== ownPool) return [];
      return FAILED_PROBE.test(line) ? [{ state: 'probe failed' }] : read(line);
    },
  };
}

const SUSPICION_MAX_TIMEOUT_MULT = 6;

/**
 * Returns the length of a suspicion after each number of confirmations, in probe intervals. A cluster that is too
 * small for the expected confirmations starts with the shortest.
 */
function listSuspicionTimeouts(multiplier: number, nodes: number): number[] {
  const shortest = multiplier * Math.max(1, Math.log10(nodes));
  const expected = Math.floor(multiplier) - 2;
  if (expected < 1 || expected > nodes - 2) return [shortest];
  return Array.from({ length: expected + 1 }, (_, confirmations) => {
    const unconfirmed = 1 - Math.log(confirmations + 1) / Math.log(expected + 1);
    return shortest * (1 + (SUSPICION_MAX_TIMEOUT_MULT - 1) * unconfirmed);
  });
}

const SYSTEMS_BY_PRESET = {
  DefaultLANConfig: 'memberlist',
  DefaultWANConfig: 'memberlist:wan',
  DefaultLocalConfig: 'memberlist:local',
};

function listOtherPresets(ownPreset: string): UnmodelledStatement[] {
  return Object.entries(SYSTEMS_BY_PRESET)
    .filter(([preset]) => preset !== ownPreset)
    .map(([preset, system]) =>
      unmodelledStatement(preset, new RegExp(preset), `It selects other defaults. Use --system ${system}`),
    );
}

interface Profile {
  readonly title: string;
  /** For a program that embeds memberlist: where its own defaults were read. */
  readonly embedder?: Pick<System, 'version' | 'source'>;
  readonly interval: string;
  readonly timeout: string;
  readonly multiplier: number;
  readonly names: Readonly<Record<'interval' | 'timeout' | 'multiplier', string>>;
  /** The block of the settings file that contains these settings, such as `gossip_lan`. */
  readonly place?: string;
  readonly file?: System['file'];
  readonly pool?: Pool;
  /** The name of the function that returns these defaults in the memberlist library. */
  readonly preset?: keyof typeof SYSTEMS_BY_PRESET;
  readonly run?: RealSystemDefinition;
}

/**
 * Defines a model of memberlist (SWIM with Lifeguard). A node is declared dead when it has not refuted a
 * suspicion in time.
 */
export function defineMemberlistSystem(profile: Profile): System {
  const { title, embedder, interval, timeout, multiplier, names, place, file, pool, preset, run } = profile;
  const pathOption = (name: string) => (place === undefined ? {} : { path: `${place}.${name}` });
  return defineSystem({
    title,
    version: ['hashicorp/memberlist@1b4c746', embedder?.version ?? 'serf@0135b21'].join(', '),
    source: [
      'config.go, state.go probe, probeNode, suspectNode; suspicion.go; util.go suspicionTimeout',
      embedder?.source ?? 'serf/config.go',
    ].join('; '),
    verified: 'library',
    protocol: 'gossip',
    transport: 'oneshot',
    crash: { who: 'a node', watcher: 'its peers', next: 'its peers declare it failed' },
    settings: {
      [names.multiplier]: numberSetting(
        multiplier,
        'Time that a node has to refute a suspicion, in probe intervals.',
        {
          tune: [2, 3, 4, 5, 6, 8, 12, 20],
          ...pathOption(names.multiplier),
        },
      ),
      [names.interval]: durationSetting(interval, 'Time between probes.', pathOption(names.interval)),
      [names.timeout]: durationSetting(
        timeout,
        'Timeout of a direct probe. The rest of the interval is used for indirect probes through other nodes.',
        pathOption(names.timeout),
      ),
    },
    unmodelled: [
      unmodelledKey('SuspicionMaxTimeoutMult', 'It sets how much longer an unconfirmed suspicion lasts', {
        unless: [String(SUSPICION_MAX_TIMEOUT_MULT)],
      }),
      ...(preset ? listOtherPresets(preset) : []),
    ],
    defaultNodes: 3,
    model(values, cluster) {
      const probeInterval = values[names.interval]!;
      const nodes = Math.max(2, cluster.nodes);
      const timeouts = listSuspicionTimeouts(values[names.multiplier]!, nodes).map(
        (count) => count * probeInterval,
      );
      const model = modelSuspicion({
        interval: probeInterval,
        probers: nodes - 1,
        order: 'shuffled',
        // Indirect probes and a probe over TCP use the rest of the interval.
        probeTimeout: probeInterval,
        timeouts,
        check: 0,
      });
      const probe = {
        timeout: probeInterval,
        retryAfter: values[names.timeout]!,
        fatalRoundTrip: timeouts.at(-1)!,
      };
      // A probe blocks until its reply or the end of the interval.
      return { ...model, waits: 'fixed-rate', probe };
    },
    warning: (values) =>
      values[names.timeout]! > values[names.interval]!
        ? `${names.timeout} is longer than ${names.interval}, so a node is suspected without any indirect probes`
        : undefined,
    note: 'The model covers the time until the first node declares a failure. Probes come in random order, so the worst case is a p99.9. Beyond ten nodes, a suspicion lasts longer.',
    ...(file && { file }),
    log: buildMembershipLog(pool),
    ...(run && { run }),
  });
}

const names = { interval: 'ProbeInterval', timeout: 'ProbeTimeout', multiplier: 'SuspicionMult' };

export default {
  ...defineMemberlistSystem({
    title: 'memberlist and Serf on a LAN',
    interval: '1s',
    timeout: '500ms',
    multiplier: 4,
    names,
    preset: 'DefaultLANConfig',
    run: defineRealSerfSystem('lan'),
  }),
  variants: {
    wan: defineMemberlistSystem({
      title: 'memberlist and Serf across a WAN',
      interval: '5s',
      timeout: '3s',
      multiplier: 6,
      names,
      preset: 'DefaultWANConfig',
      run: defineRealSerfSystem('wan'),
    }),
    local: defineMemberlistSystem({
      title: 'memberlist and Serf on one host',
      interval: '1s',
      timeout: '200ms',
      multiplier: 3,
      names,
      preset: 'DefaultLocalConfig',
      run: defineRealSerfSystem('local'),
    }),
  },
} satisfies System;
