import { fc } from '@fast-check/vitest';
import { expect, test } from 'vitest';
import { linkName } from '../../../../base/model/cluster.ts';
import { planFirstTestTrial, planTestTrials, scenarioArbitrary } from '../../../../dev/testing/scenarios.ts';
import { replayCandidateOpinions, simulateTestTrial } from '../../../../dev/testing/simulated.ts';
import { collectDeliveryChecks } from '../../../../dev/testing/trials.ts';
import { computeTrafficRates, TrafficTally } from '../../../../judge/scoring/overhead/traffic.ts';
import { buildPairGroundTruth } from '../../../../judge/scoring/trial/truth.ts';
import { packTrials, unpackTrials } from '../../../../trace/packed-trials.ts';
import { SIMULATOR_ENGINE_INFO } from '../trial.ts';

const PINGS = { from: 'observer' };
const REPLIES = { to: 'observer' };

/** One peer that is pinged every 100 ms, and faults between 1 s and 11 s. Only faults cause delays. */
function plan(faults, heartbeat = {}, overrides = {}) {
  return planFirstTestTrial({
    topology: { shape: 'star', senders: 1 },
    heartbeat: { interval: '100ms', roundTrip: true, ...heartbeat },
    simulated: { delay: '0ms', lag: '0ms' },
    phases: [{ name: 'only', for: '10s', faults }],
    ...overrides,
  });
}

const simulate = (...args) => simulateTestTrial(plan(...args));

function listRows({ observations }) {
  return observations.flatMap(({ heard: { at, seq, sentAt } }) =>
    [...at].map((time, i) => ({
      seq: seq[i],
      sentAt: sentAt[i],
      at: time,
      delay: Math.round(time - sentAt[i]),
    })),
  );
}

async function listSuspicions(trial, params) {
  const candidate = {
    label: 'pings',
    detector: 'missed',
    params: { mode: 'ping', reset: 'on-success', ...params },
  };
  const [[changes]] = await replayCandidateOpinions(trial, [candidate]);
  return changes.filter(({ state }) => state === 'suspect').map(({ at }) => at);
}

test.each([
  ['both directions', {}, 80],
  ['the pings', PINGS, 40],
  ['the replies', REPLIES, 40],
])('a latency of 40 ms on %s', async (_, direction, delay) => {
  const rows = listRows(await simulate([{ fault: 'latency', delay: '40ms', ...direction }]));
  expect(new Set(rows.filter(({ sentAt }) => sentAt > 1000).map((row) => row.delay))).toEqual(
    new Set([delay]),
  );
});

test('a fault hits both directions at the times that it has with one-way heartbeats', () => {
  const faults = [{ fault: 'loss', rate: '100%', for: '200ms', every: { mean: '2s' } }];
  const listTimes = ({ faultEvents }) => faultEvents.map(({ from, until }) => [from, until]);
  const { faultEvents } = plan(faults);
  expect(faultEvents[0].effect.links.map(linkName)).toEqual(['n1-observer', 'observer-n1']);
  expect(listTimes({ faultEvents })).toEqual(listTimes(plan(faults, { roundTrip: false })));
});

test('a paused peer answers every ping when it resumes', async () => {
  const rows = listRows(await simulate([{ fault: 'pause', node: 'n1', at: '1s', for: '1s' }]));
  expect(rows.filter(({ sentAt }) => sentAt > 2000 && sentAt < 3000).map(({ at }) => at)).toEqual(
    Array(10).fill(3000),
  );
});

test('a partition of the pings alone blocks the pair', async () => {
  const trial = await simulate([{ fault: 'partition', ...PINGS, ways: 'one', at: '1s', for: '1s' }]);
  expect(trial.observations[0].lost.seq).toHaveLength(10);
  expect(buildPairGroundTruth(trial, trial.observations[0]).blocked).toEqual([{ from: 2000, until: 3000 }]);
});

test('traffic counts a ping and a reply per interval while the peer is up', async () => {
  const trial = await simulate([{ fault: 'crash', node: 'n1', at: '1s', for: '5s' }]);
  const tally = new TrafficTally();
  tally.add(trial);
  expect(trial.observations[0].lost.seq).toHaveLength(0);
  expect(computeTrafficRates(tally.sent()).messages).toBeCloseTo(20, 0);
});

test.each([true, false])(
  'random intervals fill their range and keep their mean, with roundTrip %s',
  async (roundTrip) => {
    const sent = listRows(await simulate([], { interval: '10ms', jitter: '25%', roundTrip })).map(
      ({ sentAt }) => sentAt,
    );
    const gaps = sent.slice(1).map((time, i) => time - sent[i]);
    expect(Math.min(...gaps)).toBeCloseTo(7.5, 1);
    expect(Math.max(...gaps)).toBeCloseTo(12.5, 1);
    expect((sent.at(-1) - sent[0]) / gaps.length).toBeCloseTo(10, 0);
  },
);

test.each(['oneshot', 'stream'])(
  'predicted round trips equal those of single events on %s',
  async (transport) => {
    const faults = [
      { fault: 'loss', rate: '20%' },
      { fault: 'latency', delay: '30ms', jitter: '10ms' },
      { fault: 'pause', node: 'n1', at: '2s', for: '350ms' },
      { fault: 'crash', node: 'n1', at: '5s', for: '1s' },
    ];
    const simulateRows = async (more) =>
      listRows(await simulate([...faults, ...more], { transport }, { simulated: {} })).filter(
        ({ at }) => at < 10_900,
      );
    // An observer that pauses at all puts every message into the main event queue.
    const pause = { fault: 'pause', node: 'observer', at: '9950ms', for: '10ms' };
    expect(await simulateRows([])).toEqual(await simulateRows([pause]));
  },
);

test.each([
  ['a pause of the observer', { fault: 'pause', node: 'observer', for: '2s' }],
  ['a stall of the observer', { fault: 'stall', node: 'observer', for: '2s' }],
  ['a step of the observer’s clock', { fault: 'clock-jump', node: 'observer', by: '2050ms', for: '3s' }],
  [
    'a step back of that clock',
    { fault: 'clock-jump', node: 'observer', by: '550ms', direction: 'back', for: '3s' },
  ],
  ['a step of the peer’s clock', { fault: 'clock-jump', node: 'n1', by: '2050ms' }],
  ['a drift of the peer’s clock', { fault: 'clock-drift', node: 'n1', ppm: 50_000 }],
])('%s changes nothing for a count of unanswered pings', async (_, fault) => {
  const latency = { fault: 'latency', delay: '10ms' };
  const trial = await simulate([latency, { ...fault, at: '1s' }, { fault: 'crash', node: 'n1', at: '8s' }]);
  const suspicions = await listSuspicions(trial, { misses: 2, grace: 30 });
  expect(suspicions).toHaveLength(1);
  expect(suspicions[0]).toBeCloseTo(listRows(trial).at(-1).sentAt + 2 * 100 + 30, 2);
});

test.each([
  ['observer-n1', PINGS],
  ['n1-observer', REPLIES],
])('the check of the faults finds a loss that is missing on %s', async (link, direction) => {
  const lossy = await simulate([{ fault: 'loss', rate: '50%', ...direction }]);
  const { messages } = await simulate([]);
  expect(collectDeliveryChecks(lossy).problems).toEqual([]);
  const missed = collectDeliveryChecks({ ...lossy, messages }).listed.filter(
    ({ verdict }) => verdict === 'missed',
  );
  expect(missed.map((row) => row.link)).toEqual(['all links', link]);
});

test('any faults take effect in both directions, and survive the trace format', async () => {
  await fc.assert(
    fc.asyncProperty(
      scenarioArbitrary('50ms', '200ms'),
      fc.constantFrom('0%', '40%'),
      async (scenario, jitter) => {
        const { plans, problems } = planTestTrials({
          ...scenario,
          heartbeat: { ...scenario.heartbeat, roundTrip: true, jitter },
        });
        fc.pre(problems.length === 0);
        const trial = await simulateTestTrial(plans[0]);
        const { links, phases, end } = trial.plan;
        const run = {
          scenario: trial.plan.scenario,
          links,
          phases,
          length: end,
          cluster: 'simulated',
          candidates: [],
          engine: SIMULATOR_ENGINE_INFO,
        };
        const [stored] = unpackTrials(packTrials(run, [trial]));
        const checks = collectDeliveryChecks(trial);
        expect(checks.problems).toEqual([]);
        expect(collectDeliveryChecks(stored).listed.map(({ sent, delivered }) => [sent, delivered])).toEqual(
          checks.listed.map(({ sent, delivered }) => [sent, delivered]),
        );
      },
    ),
    { numRuns: 60, seed: 1 },
  );
});
