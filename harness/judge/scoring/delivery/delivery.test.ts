import { expect, test } from 'vitest';
import { Rng } from '../../../base/stats/random.ts';
import { createTestFolder } from '../../../dev/testing/projects.ts';
import { planFirstTestTrial, planTestTrials } from '../../../dev/testing/scenarios.ts';
import { simulateTestTrial } from '../../../dev/testing/simulated.ts';
import {
  collectDeliveryChecks,
  type HeartbeatArrivalFunction,
  writeScriptedTrial,
} from '../../../dev/testing/trials.ts';
import type { FaultInput, ScenarioInput } from '../../../run/scenario/schema.ts';
import { readLiveTrial } from '../../../trace/live-trial.ts';

/** Returns the measured effect of the given faults over all links, in a phase that lasts from 1 s to 21 s. */
async function delivery(
  faults: FaultInput[],
  network: HeartbeatArrivalFunction,
  heartbeat: Partial<ScenarioInput['heartbeat']> = {},
) {
  const planned = planFirstTestTrial({
    heartbeat: { interval: '100ms', ...heartbeat },
    phases: [
      { name: 'a', for: '20s', faults },
      { name: 'quiet', for: '2s' },
    ],
  });
  const rows = collectDeliveryChecks(
    readLiveTrial(await writeScriptedTrial(createTestFolder(), { plan: planned, network })),
  ).listed;
  return rows.find(({ link }) => link === 'all links');
}

const normal: HeartbeatArrivalFunction = (_, at) => at + 2;

test('accepts loss at the requested rate', async () => {
  const random = new Rng(1, 'loss');
  const row = await delivery([{ fault: 'loss', rate: '10%' }], (_, at) =>
    at > 1000 && at < 21_000 && random.float() < 0.1 ? undefined : at + 2,
  );
  expect(row).toMatchObject({ verdict: 'delivered', requestedLoss: expect.closeTo(0.1, 9), missed: [] });
  expect(row!.sent).toBeGreaterThan(580);
  expect(row!.loss.low!).toBeLessThan(0.1);
  expect(row!.loss.high!).toBeGreaterThan(0.1);
});

test('allows larger deviations if a scenario has many links', async () => {
  const random = new Rng(5, 'loss');
  // One link loses 30 of 100 heartbeats instead of 10. By chance, this happens on one in 100,000 links.
  const network: HeartbeatArrivalFunction = ({ from }, at, seq) => {
    const lost = from === 'n1' ? seq % 10 < 3 : random.float() < 0.1;
    return at > 1000 && at < 11_000 && lost ? undefined : at + 2;
  };
  const missed = async (senders: number) => {
    const planned = planFirstTestTrial({
      topology: { shape: 'star', senders },
      phases: [{ name: 'a', for: '10s', faults: [{ fault: 'loss', rate: '10%' }] }],
    });
    const folder = await writeScriptedTrial(createTestFolder(), { plan: planned, network });
    const { listed } = collectDeliveryChecks(readLiveTrial(folder));
    return listed.filter(({ verdict }) => verdict === 'missed').map(({ link }) => link);
  };
  expect(await missed(2)).toContain('n1-observer');
  expect(await missed(100)).toEqual([]);
});

test('reports loss that did not happen', async () => {
  const row = await delivery([{ fault: 'loss', rate: '20%' }], normal);
  expect(row!.verdict).toBe('missed');
  expect(row!.missed[0]).toMatch(/^loss: 0 of \d+ heartbeats lost instead of 1\d\d\.\d$/);
});

test('reports loss without a fault', async () => {
  const row = await delivery([], (_, at, seq) => (seq % 10 === 3 ? undefined : at + 2));
  expect(row).toMatchObject({ verdict: 'missed', requestedLoss: 0 });
});

test('lists no links without faults', async () => {
  expect(await delivery([], normal)).toBeUndefined();
});

test('measures delay beyond that of the link itself', async () => {
  const late: HeartbeatArrivalFunction = (_, at) => (at >= 1000 && at < 21_000 ? at + 82 : at + 2);
  expect(await delivery([{ fault: 'latency', delay: '80ms' }], late)).toMatchObject({
    verdict: 'delivered',
    requestedDelay: 80,
    delay: { value: expect.closeTo(80, 6) },
  });
  expect((await delivery([{ fault: 'latency', delay: '150ms' }], late))!.missed).toEqual([
    'delay: 80.0 ms added instead of 150 ms',
  ]);
});

test('accepts a delay on a machine that was busy only before and after it, unless the delay is missing', async () => {
  const adding =
    (delay: number): HeartbeatArrivalFunction =>
    (_, at) =>
      at >= 1000 && at < 21_000 ? at + 1 + delay : at + 9;
  const latency: FaultInput[] = [{ fault: 'latency', delay: '20ms' }];
  expect((await delivery(latency, adding(20)))!.missed).toEqual([]);
  expect((await delivery(latency, adding(0)))!.verdict).toBe('missed');
});

test('accepts a median delay that jitter can explain, and no other', async () => {
  const random = new Rng(9, 'jitter');
  const shaken =
    (from: number, until: number, shift: number): HeartbeatArrivalFunction =>
    (_, at) =>
      at >= from && at < until ? at + 2 + 80 + shift + 60 * (2 * random.float() - 1) : at + 2;
  const jitter = { fault: 'latency', delay: '80ms', jitter: '60ms' } as const;
  const short = { ...jitter, at: '1s', for: '1500ms' };
  for (let i = 0; i < 20; i++) {
    expect((await delivery([short], shaken(2000, 3500, 0)))!.missed).toEqual([]);
  }
  const off = await delivery([jitter], shaken(1000, 21_000, 45));
  expect(off!.missed).toEqual([expect.stringMatching(/^delay: 12\d\.\d ms added instead of 80 ms$/)]);
});

test('reports heartbeats that pass a partition, or are lost outside of it', async () => {
  const cut: FaultInput[] = [{ fault: 'partition', kind: 'drop', at: '5s', for: '10s' }];
  const inside = (at: number): boolean => at >= 6000 && at < 16_000;
  expect(await delivery(cut, (_, at) => (inside(at) ? undefined : at + 2))).toMatchObject({
    verdict: 'delivered',
  });
  const leaky = await delivery(cut, (_, at, seq) => (inside(at) && seq % 10 > 0 ? undefined : at + 2));
  expect(leaky!.missed).toEqual([
    expect.stringMatching(/^loss: \d+ of \d+ heartbeats arrived during a partition$/),
  ]);
  const spilling = await delivery(cut, (_, at, seq) => (inside(at) || seq % 20 === 7 ? undefined : at + 2));
  expect(spilling!.missed).toEqual([expect.stringMatching(/heartbeats lost without a fault$/)]);
});

test('expects all held heartbeats in a burst after the partition', async () => {
  const hold: FaultInput[] = [{ fault: 'partition', kind: 'hold', at: '5s', for: '3s' }];
  const stream = { transport: 'stream' } as const;
  const inside = (at: number): boolean => at >= 6000 && at < 9000;
  const row = await delivery(hold, (_, at) => (inside(at) ? 9005 : at + 2), stream);
  expect(row).toMatchObject({ verdict: 'delivered', held: { burst: 5 } });
  expect(row!.held!.delivered).toBe(row!.held!.sent);
  expect(row!.held!.sent).toBeGreaterThan(80);
  const lossy = await delivery(
    hold,
    (_, at, seq) => (inside(at) ? (seq % 5 === 0 ? undefined : 9005) : at + 2),
    stream,
  );
  expect(lossy!.missed.some((text) => /held heartbeats never arrived/.test(text))).toBe(true);
});

test('measures bandwidth while heartbeats queue', async () => {
  const thin: FaultInput[] = [{ fault: 'bandwidth', kilobytesPerSecond: 1, at: '2s', for: '6s' }];
  const crowded = { transport: 'stream', bytes: 200 } as const;
  const row = async (perBeat: number) => {
    const planned = planFirstTestTrial({
      heartbeat: { interval: '100ms', ...crowded },
      phases: [{ name: 'a', for: '20s', faults: thin }],
    });
    const queue: HeartbeatArrivalFunction = (_, at) => {
      if (at < 3000 || at >= 9000) return Math.max(at + 2, 9005);
      return 3000 + perBeat * (1 + (at - 3000) / 100);
    };
    const { listed: rows } = collectDeliveryChecks(
      readLiveTrial(await writeScriptedTrial(createTestFolder(), { plan: planned, network: queue })),
    );
    return rows.find(({ link }) => link === 'n1-observer')!;
  };
  expect((await row(200)).rate).toMatchObject({ requested: 1, delivered: expect.closeTo(1, 1) });
  expect((await row(110)).missed).toContainEqual(
    expect.stringMatching(/^bandwidth: 1\.\d+ kB\/s instead of 1 kB\/s$/),
  );
});

test('ignores heartbeats close to a change, a crash of the sender or of the observer', async () => {
  const planned = planFirstTestTrial({
    topology: { shape: 'all-to-all', nodes: 2 },
    phases: [
      {
        name: 'a',
        for: '20s',
        faults: [
          { fault: 'crash', node: 'n1', at: '5s', for: '5s' },
          { fault: 'loss', rate: '100%', from: 'n1', to: 'n2', at: '12s', for: '5s' },
        ],
      },
    ],
  });
  const down = planned.faultEvents.find(({ fault }) => fault === 'crash')!;
  const from = 13_000;
  const until = 18_000;
  const network: HeartbeatArrivalFunction = (link, at) => {
    if (link.to === 'n1' && at >= down.from - 1 && at <= down.until) return undefined;
    // The proxy starts and ends the fault 10 ms late.
    return link.from === 'n1' && at >= from + 10 && at < until + 10 ? undefined : at + 2;
  };
  const rows = collectDeliveryChecks(
    readLiveTrial(await writeScriptedTrial(createTestFolder(), { plan: planned, network })),
  ).listed;
  expect(rows.map(({ link, verdict }) => [link, verdict])).toEqual([
    ['all links', 'delivered'],
    ['n1-n2', 'delivered'],
  ]);
});

test('lists correct deliveries of the first trials only', async () => {
  const faults: FaultInput[] = [{ fault: 'loss', rate: '10%' }];
  const { plans } = planTestTrials({ phases: [{ name: 'lossy', for: '30s', faults }], trials: 12 });
  const trials = await Promise.all(plans.map((plan) => simulateTestTrial(plan)));
  const { listed, omitted } = collectDeliveryChecks(...trials);
  expect(new Set(listed.map(({ trialIndex }) => trialIndex)).size).toBe(10);
  expect(omitted).toBe((listed.length / 10) * 2);
});
