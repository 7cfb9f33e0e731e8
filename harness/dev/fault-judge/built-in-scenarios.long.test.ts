/** Judges every built-in scenario in simulated time. */
import { describe, expect, test } from 'vitest';
import { findSuite, listBuiltInScenarios, readScenario } from '../../run/scenario/find.ts';
import { createTestFolder } from '../testing/projects.ts';
import { judgeFaultDelivery } from './judge-trial.ts';
import { FaultJudgement } from './judgement.ts';
import { LINK_RULES } from './link-rules.ts';
import { expectCoverage, expectNoViolations } from './runs/assertions.ts';
import { simulateScenarioText } from './runs/simulate.ts';
import { judgeStampedConnection, runStampedConnection } from './runs/stamped-connection.ts';
import { readTrialEvidence } from './runs/trace-evidence.ts';

/** The trace of a large cluster has no single messages. `one-crash` is the same scenario with ten nodes. */
const TOO_LARGE = ['crash-of-100', 'crash-of-1000', 'crash-of-10000'];
/** These have faults on single heartbeats, which a stream refuses or retransmits (see `stream-loss.test.ts`). */
const ONESHOT_ONLY = [
  'ci-partition',
  'ci-rare-losses',
  'datagrams',
  'equal-traffic',
  'lossy-link',
  'lossy-mesh',
  'mixed-links',
  'mixed-links-short',
  'steady-loss',
  'systems-rough',
  'two-regions',
];
/** The oneshot transport refuses a bandwidth limit. */
const STREAM_ONLY = ['slow-link'];
/** The arrivals at an overloaded receiver have only a lower bound. */
const OVERLOADED = { 'busy-neighbour': 0.7, 'slow-observer': 0.7 };

const texts = new Map();
for (const name of await listBuiltInScenarios())
  texts.set(name, { ...(await readScenario(name)).value, name });
const connectionNames = (await findSuite('connection')).scenarios;
const clusterNames = (await findSuite('cluster')).scenarios;

function listFaults({ background = [], faults = [], phases = [] }) {
  return [...background, ...faults, ...phases.flatMap((phase) => phase.faults ?? [])];
}

describe.each([
  { transport: 'oneshot', refused: STREAM_ONLY },
  { transport: 'stream', refused: ONESHOT_ONLY },
])('on $transport', ({ transport, refused }) => {
  const leftOut = [...connectionNames, ...clusterNames, ...TOO_LARGE, ...refused, 'chaos'];

  test.each([...texts.keys()].filter((name) => !leftOut.includes(name)))('%s', async (name) => {
    const written = texts.get(name);
    const text = { ...written, heartbeat: { ...written.heartbeat, transport } };
    const system = written.needs?.includes('detector') ? { interval: 1000, timeout: 4000 } : undefined;
    // Models would bring heartbeats that the text does not describe.
    if (system || written.detectors?.includes('systems')) text.detectors = ['fixed:timeout=5s'];
    // The faults are the same for a detector that is no observer.
    if (system) text.needs = written.needs.filter((need) => need !== 'observer');
    // The judge reads the times from the text, so the run must not shorten a calm day by itself.
    if (written.adapt?.includes('undamped-calm')) {
      text.adapt = undefined;
      text.phases = written.phases.map((phase) => (phase.for === '24h' ? { ...phase, for: '5m' } : phase));
    }
    const flags = written.heartbeat?.pattern ? { trials: 1, patterns: ['push'] } : { trials: system ? 5 : 2 };
    const judgement = new FaultJudgement();
    for (const trial of await simulateScenarioText(text, flags))
      judgeFaultDelivery(text, readTrialEvidence(trial), { judgement, system });
    expectNoViolations(judgement);
    expectCoverage(judgement, { minJudged: 300, maxUnjudgedShare: OVERLOADED[name] ?? 0.01 });
  });

  test('chaos, by the faults that each trial would write to a scenario file', async () => {
    const heartbeat = { transport };
    const judgement = new FaultJudgement();
    for (const trial of await simulateScenarioText({ ...texts.get('chaos'), heartbeat }, { trials: 20 })) {
      const { scenario, end, chaos } = trial.plan;
      const text = {
        heartbeat,
        warmup: scenario.warmup,
        duration: end - scenario.warmup,
        faults: chaos.faults,
      };
      expectNoViolations(judgeFaultDelivery(text, readTrialEvidence(trial), { judgement }), text);
    }
    expectCoverage(judgement, { minJudged: 30_000, maxUnjudgedShare: 0.01 });
  });
});

/** Cuts each phase that is written in minutes to 5 s. Those only wait for the backoff of a library. */
function shortenLongPhases({ phases, ...text }) {
  if (!phases) return text;
  return {
    ...text,
    phases: phases.map((phase) => (/\dm$/.test(phase.for) ? { ...phase, for: '5s' } : phase)),
  };
}

test('the connection scenarios with link faults, on a TCP connection in virtual time', async () => {
  const names = connectionNames.filter((name) => {
    const faults = listFaults(texts.get(name)).map(({ fault }) => fault);
    // Only a page can go offline.
    return faults.some((fault) => fault in LINK_RULES) && !faults.includes('offline');
  });
  expect(names.length).toBeGreaterThanOrEqual(19);
  // The judge reads the times of the faults from the text, so the run must not adapt them to the system.
  const asWritten = { adapt: undefined, stretch: undefined };
  const scenarios = Object.fromEntries(
    names.map((name) => [name, { ...shortenLongPhases(texts.get(name)), ...asWritten }]),
  );
  const judgement = new FaultJudgement();
  for (const run of await runStampedConnection(createTestFolder(), scenarios, ['--simulate'])) {
    const judgedBefore = judgement.judged;
    expectNoViolations(judgeStampedConnection(run, judgement), run.name);
    expect(judgement.judged, run.name).toBeGreaterThan(judgedBefore);
  }
  expectCoverage(judgement, { minJudged: 1500, maxUnjudgedShare: 0.3 });
});
