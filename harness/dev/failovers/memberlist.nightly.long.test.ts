/**
 * Holds the models of memberlist and Consul to the real library, which runs in virtual time. Its choice of peers is
 * random and has no seed, so a test demands only what must happen never, or does dozens of times.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, test } from 'vitest';
import { runFromOptions } from '../../app/api/run.ts';
import { tuneSettings } from '../../app/api/tune-settings.ts';
import { packageRoot } from '../../base/util/host.ts';
import { systems } from '../../catalogue/systems/index.ts';
import { createTestFolder } from '../testing/projects.ts';

const hasGo = (await execa('go', ['version'], { reject: false })).exitCode === 0;

/** The library's presets, and what Consul changes with -dev (agent/config/default.go, DevSource). */
const LAN = { Preset: 'lan', SuspicionMult: 4, ProbeInterval: 1000, ProbeTimeout: 500 };
const WAN = { Preset: 'wan', SuspicionMult: 6, ProbeInterval: 5000, ProbeTimeout: 3000 };
const CONFIGS = {
  memberlist: LAN,
  'memberlist:wan': WAN,
  'memberlist:local': { Preset: 'local', SuspicionMult: 3, ProbeInterval: 1000, ProbeTimeout: 200 },
  consul: LAN,
  'consul:wan': WAN,
  'consul:dev': {
    Preset: 'lan',
    SuspicionMult: 3,
    ProbeInterval: 100,
    ProbeTimeout: 100,
    GossipInterval: 100,
  },
};

/** Each experiment has 120 faults, at every phase of the probes. */
const PERIOD_PROBES = 31.618;
const FAULTS = 120;

async function runLibrary(config, faults) {
  const every = PERIOD_PROBES * config.ProbeInterval;
  const experiments = faults.map((fault) => ({
    ...config,
    Every: every,
    Duration: FAULTS * every,
    ...fault,
  }));
  const outcomes = join(createTestFolder(), 'outcomes.json');
  await execa('go', ['test', '-count=1', '.'], {
    cwd: join(packageRoot(), 'harness/dev/testdata/memberlist'),
    env: { EXPERIMENTS: JSON.stringify(experiments), OUTCOMES: outcomes },
  });
  return JSON.parse(readFileSync(outcomes, 'utf8'));
}

test('every model that claims the real library is held to it', () => {
  const claimed = Object.keys(systems).filter((name) => systems[name].verified === 'library');
  expect(claimed.toSorted()).toEqual(Object.keys(CONFIGS).toSorted());
});

describe.skipIf(!hasGo)('the real library', { timeout: 900_000 }, () => {
  test.each([
    ['memberlist', 2, 0],
    ['memberlist', 4, 100],
    ['memberlist:wan', 3, 0],
    ['memberlist:local', 3, 0],
    ['consul', 3, 300],
    ['consul:wan', 2, 500],
    ['consul:dev', 3, 0],
  ])('tolerates what %s does with %i nodes and a round trip of %i ms', async (name, Nodes, RoundTrip) => {
    const { settings } = await tuneSettings({ system: `${name}:${Nodes}-nodes`, network: `${RoundTrip}ms` });
    const [{ pause, outage, toleratedRoundTrip, atMost, detection }] = settings;
    const [slow, cut, paused, slower, ...fatal] = await runLibrary({ ...CONFIGS[name], Nodes, RoundTrip }, [
      { RoundTrip: 0.98 * toleratedRoundTrip },
      { Outage: 0.98 * outage.oneshot },
      { Pause: 0.98 * pause },
      { RoundTrip: 1.1 * toleratedRoundTrip },
      { RoundTrip: 1.1 * atMost.roundTrip },
      { Outage: 1.1 * atMost.outage + detection.worst - atMost.pause },
    ]);
    const none = { failedProbes: 0, falsePositives: 0 };
    expect({ slow, cut, paused }).toEqual({ slow: none, cut: none, paused: none });
    // The tolerated round trip is all that the timers guarantee.
    expect(slower.failedProbes).toBeGreaterThan(0);
    for (const { falsePositives } of fatal) expect(falsePositives).toBeGreaterThan(0);
  });

  test.each([
    [{ RoundTrip: 800 }, 'pass'],
    [{ Outage: 400 }, 'pass'],
    [{ Loss: 0.005 }, 'pass'],
    [{ RoundTrip: 2000 }, 'inconclusive'],
    [{ Outage: 3000 }, 'inconclusive'],
    [{ Loss: 0.3 }, 'inconclusive'],
    [{ RoundTrip: 6000 }, 'fail'],
    [{ Outage: 8000 }, 'fail'],
  ])('does not contradict the verdict of a run on %j', async (fault, verdict) => {
    const { RoundTrip, Outage, Loss } = fault;
    const { json } = await runFromOptions({
      scenario: {
        topology: { shape: 'star', senders: 3 },
        duration: '3h',
        background: [
          ...(RoundTrip ? [{ fault: 'latency', delay: `${RoundTrip / 2}ms` }] : []),
          ...(Loss ? [{ fault: 'loss', rate: `${100 * Loss}%` }] : []),
        ],
        faults: Outage
          ? [
              {
                fault: 'partition',
                from: 'senders',
                to: 'observer',
                ways: 'both',
                for: `${Outage}ms`,
                every: '31618ms',
              },
            ]
          : [],
        truth: { partitioned: 'trust' },
        thresholds: { false_positive_rate: '< 1/h' },
      },
      detectors: ['system:memberlist'],
      simulate: true,
      trials: 1,
      jobs: 1,
    });
    expect(json.scenarios[0].checks.map((check) => check.verdict)).toEqual([verdict]);
    if (verdict === 'inconclusive') return;
    const [{ falsePositives }] = await runLibrary({ ...LAN, Nodes: 3 }, [fault]);
    expect(falsePositives > 0).toBe(verdict === 'fail');
  });
});
