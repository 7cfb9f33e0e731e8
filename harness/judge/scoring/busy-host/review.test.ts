import { describe, expect, test } from 'vitest';
import { createInMemoryTrialSource, recordScriptedTrials } from '../../../dev/testing/trials.ts';
import { decideExitCode } from '../../../run/exit-code.ts';
import { ScenarioScorer, scoreScenario } from '../score.ts';

const CALM = {
  heartbeat: { interval: '1s' },
  topology: { shape: 'star', senders: 1 },
  warmup: '5s',
  phases: [{ name: 'only', for: '55s' }],
  thresholds: { false_positives: '<= 0' },
};
const STALL = { part: 'toxiproxy', from: 10_000, until: 14_000 };

/** Returns a network that delivers nothing during these periods, and everything at their ends. */
const holding =
  (...spans) =>
  (_, at) =>
    (spans.find(({ from, until }) => from <= at && at < until)?.until ?? at) + 1;

async function review(scenario, timeout, script, mayBeAccepted = () => false) {
  const detectors = [{ use: 'fixed', with: {}, grid: { timeout } }];
  const { planned, trials } = await recordScriptedTrials(scenario, { detectors, ...script });
  const { result } = await scoreScenario(planned, () => createInMemoryTrialSource(trials));
  return {
    repeat: (await ScenarioScorer.create(planned)).busyHost.findRepeatReason(trials[0], mayBeAccepted),
    verdicts: result.checks.map(({ verdict }) => verdict),
    warned: result.warnings.find(({ id }) => id === 'doubtful-checks')?.candidate,
    isValid: result.invalid.length === 0,
    exit: decideExitCode({ scenarios: [result], inconclusive: 'warn' }),
  };
}

describe('after Toxiproxy has stalled for 4 s', () => {
  const stalled = { network: holding(STALL), end: { hostDelays: [STALL] } };
  const lastAttempt = { ...stalled, end: { ...stalled.end, isOutOfRepeats: true } };
  const FAILED = { repeat: undefined, verdicts: ['fail'], isValid: true, exit: 1 };

  test('a trial is repeated for a timeout of 3 s, but not for one of 6 s', async () => {
    expect(await review(CALM, ['3s'], stalled)).toMatchObject({ repeat: 'Toxiproxy stalled for 4 s' });
    expect(await review(CALM, ['6s'], stalled)).toMatchObject({ repeat: undefined, verdicts: ['pass'] });
  });

  test('a trial without checks stays valid', async () => {
    const reviewed = await review({ ...CALM, thresholds: {} }, ['3s'], lastAttempt);
    expect(reviewed).toEqual({ repeat: undefined, verdicts: [], isValid: true, exit: 0 });
  });

  test('the last attempt is invalid, but only for the configuration in doubt', async () => {
    expect(await review(CALM, ['3s'], lastAttempt)).toMatchObject({
      verdicts: ['invalid'],
      isValid: false,
      exit: 3,
    });
    expect(await review(CALM, ['3s', '6s'], lastAttempt)).toMatchObject({
      verdicts: ['invalid', 'pass'],
      isValid: true,
      exit: 3,
    });
  });

  test('a broken configuration keeps its failure, and does not take a correct one with it', async () => {
    expect(await review(CALM, ['500ms', '3s'], stalled)).toEqual({
      ...FAILED,
      verdicts: ['fail', 'inconclusive'],
      warned: 'fixed timeout=3s',
    });
  });

  test('a known failure does not prevent the repeat', async () => {
    expect((await review(CALM, ['500ms', '3s'], stalled, () => true)).repeat).toBeDefined();
  });

  test('trials that exceed a limit only together do not pass', async () => {
    const scenario = { ...CALM, trials: 3, thresholds: { false_positives: '<= 2' } };
    expect(await review(scenario, ['3s'], stalled)).toMatchObject({ verdicts: ['invalid'], exit: 3 });
  });

  test('a false positive at another time stands', async () => {
    const network = holding(STALL, { from: 30_000, until: 34_000 });
    expect(await review(CALM, ['3s'], { ...stalled, network })).toEqual(FAILED);
  });

  test('a false positive stands if the gap was too long without the stall', async () => {
    const network = holding({ from: 10_000, until: 18_000 });
    expect(await review(CALM, ['3s'], { ...stalled, network })).toEqual(FAILED);
  });

  test('the delay of a node excuses only its own links', async () => {
    const on = (node) => ({ ...stalled, end: { hostDelays: [{ ...STALL, part: 'node', node }] } });
    expect(await review(CALM, ['3s'], on('n1'))).toMatchObject({ repeat: 'timers were 4 s late on n1' });
    expect(await review(CALM, ['3s'], on('n2'))).toEqual(FAILED);
  });

  test('one of several trials is repeated if the stall took its rate above the limit', async () => {
    const within = (limit) => ({ ...CALM, trials: 2, thresholds: { false_positive_rate: limit } });
    expect((await review(within('< 30/h'), ['3s'], stalled)).repeat).toBeDefined();
    expect((await review(within('< 100/h'), ['3s'], stalled)).repeat).toBeUndefined();
  });
});

test('a planned pause excuses nothing, although it makes timers late', async () => {
  const faults = [{ fault: 'pause', node: 'n1', at: '5s', for: '4s' }];
  const end = { hostDelays: [{ ...STALL, part: 'node', node: 'n1' }] };
  const reviewed = await review({ ...CALM, phases: [{ ...CALM.phases[0], faults }] }, ['3s'], { end });
  expect(reviewed).toMatchObject({ repeat: undefined, verdicts: ['fail'] });
});

test.for([
  ['3s', 'invalid'],
  ['6s', 'fail'],
])('a deadline of 4 s that a timeout of %s misses after a stall of 2 s is %s', async ([timeout, verdict]) => {
  const down = {
    name: 'down',
    for: '20s',
    faults: [{ fault: 'crash', node: 'n1', exact: true }],
    expect: [{ suspected: { nodes: 'n1', within: '4s' } }],
  };
  const hostDelays = [{ part: 'node', node: 'observer', from: 8000, until: 10_000 }];
  const reviewed = await review({ ...CALM, thresholds: {}, phases: [down] }, [timeout], {
    late: 2000,
    end: { hostDelays },
  });
  expect(reviewed.verdicts).toEqual([verdict]);
});

describe('a kill that takes 15 ms, at an interval of 200 ms', () => {
  const crash = (node, at) => ({ fault: 'crash', node, at, exact: true });
  const gate = (faults, thresholds = { detection_time: 'p(99) < 3s' }) => ({
    ...CALM,
    heartbeat: { interval: '200ms' },
    topology: { shape: 'star', senders: 2 },
    phases: [{ ...CALM.phases[0], faults }],
    thresholds,
  });
  const slowFirstKill = { began: ({ from }) => [from, from + (from < 20_000 ? 15 : 1)] };
  const findRepeat = async (scenario, timeout = '2s') =>
    (await review(scenario, [timeout], slowFirstKill)).repeat;

  test('repeats the trial if it was the only crash', async () => {
    expect(await findRepeat(gate([crash('n1', '5s')]))).toBe('no crash was timed precisely');
  });

  test('repeats nothing if another crash is precise, or no check needs one', async () => {
    expect(await findRepeat(gate([crash('n1', '5s'), crash('n2', '30s')]))).toBeUndefined();
    expect(await findRepeat(gate([crash('n1', '5s')], CALM.thresholds))).toBeUndefined();
  });

  test('does not discard a failure', async () => {
    const thresholds = { detection_time: 'p(99) < 3s', false_positives: '<= 0' };
    expect(await findRepeat(gate([crash('n1', '5s')], thresholds), '100ms')).toBeUndefined();
  });
});

test('no delay excuses a timeout that is shorter than the interval', async () => {
  const end = { hostDelays: [{ ...STALL, from: 0, until: 60_000 }] };
  expect(await review(CALM, ['900ms'], { end })).toMatchObject({ repeat: undefined, verdicts: ['fail'] });
});

test('a stall adds nothing to the delay that a fault has delivered, if it was measured', async () => {
  const scenario = {
    ...CALM,
    thresholds: {},
    phases: [{ ...CALM.phases[0], faults: [{ fault: 'latency', delay: '80ms' }] }],
  };
  const stall = { ...STALL, until: 45_000 };
  const network = (link, at) => holding(stall)(link, at) + (at < 5000 ? 0 : 80);
  expect((await review(scenario, ['3s'], { network, end: { hostDelays: [stall] } })).isValid).toBe(true);
  expect((await review(scenario, ['3s'], { network })).isValid).toBe(false);
});
