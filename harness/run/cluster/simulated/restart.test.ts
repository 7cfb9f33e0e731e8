import { expect, test } from 'vitest';
import { planFirstTestTrial } from '../../../dev/testing/scenarios.ts';
import { simulateTestTrial } from '../../../dev/testing/simulated.ts';

const crash = { fault: 'crash', node: 'n1', at: '1s', for: '2s' } as const;

function planned(restart: string, more: { fault: 'pause'; node: string; at: string; for: string }[] = []) {
  return planFirstTestTrial({
    simulated: { restart },
    rewarm: '500ms',
    phases: [{ name: 'only', for: '8s', faults: [crash, ...more] }],
  });
}

const livesOf = async (given: ReturnType<typeof planFirstTestTrial>) =>
  (await simulateTestTrial(given)).nodes.find(({ id }) => id === 'n1')!.lives;

test('a restart takes the configured time after the fault', async () => {
  const given = planned('300ms');
  const { until } = given.faultEvents.find(({ effect }) => effect.kind === 'down')!;
  const [, second] = await livesOf(given);
  expect(second!.from).toBeCloseTo(until + 300, 3);
  const [, atOnce] = await livesOf(planned('0ms'));
  expect(atOnce!.from).toBe(until);
});

test('only heartbeats of the restarted node have incarnations', async () => {
  const { observations } = await simulateTestTrial(planned('0ms'));
  expect(observations.filter(({ heard }) => heard.incarnation).map(({ link }) => link.from)).toEqual(['n1']);
});

test('a restart ends with the trial at the latest', async () => {
  const given = planned('1m');
  const [, second] = await livesOf(given);
  expect(second).toMatchObject({ from: given.end, until: given.end });
});

test('the time of a restart does not change other random numbers', async () => {
  const heard = async (restart: string) => {
    const { observations } = await simulateTestTrial(planned(restart));
    return observations.filter(({ link }) => link.from !== 'n1').map(({ heard: { at } }) => [...at]);
  };
  expect(await heard('exponential:mean=200ms')).toEqual(await heard('0ms'));
});

test('other faults of a restarting node wait until it is up', async () => {
  const pause = { fault: 'pause', node: 'n1', at: '5s', for: '1s' } as const;
  const given = planned('3500ms', [pause]);
  const { nodes, faultRecords } = await simulateTestTrial(given);
  const up = nodes.find(({ id }) => id === 'n1')!.lives[1]!.from;
  const paused = faultRecords.find(
    ({ faultEvent }) => given.faultEvents[faultEvent]!.effect.kind === 'paused',
  )!;
  expect(paused.began[1]).toBe(up);
});
