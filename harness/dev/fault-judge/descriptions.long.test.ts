/** Holds the descriptions of the built-in scenarios to their simulated traces. */
import { expect, test } from 'vitest';
import { median } from '../../base/stats/arrays.ts';
import { listBuiltInScenarios, readScenario } from '../../run/scenario/find.ts';
import { simulateScenarioText } from './runs/simulate.ts';
import { readTrialEvidence } from './runs/trace-evidence.ts';

const DENIES_CRASHES = /\b(no \w+ crashes|nothing crashes|without (a )?crash)/i;

async function readText(name) {
  return { ...(await readScenario(name)).value, name };
}

/** Returns the messages of each link in each trial that were sent in the first phase. */
async function simulateFirstPhase(text, trials) {
  return (await simulateScenarioText(text, { trials })).flatMap((trial) => {
    const { from, until } = trial.plan.phases[0];
    return readTrialEvidence(trial).links.map(({ messages }) =>
      messages.filter(({ sentAt }) => from <= sentAt && sentAt < until),
    );
  });
}

const listDelays = (links) =>
  links.flat().flatMap(({ sentAt, arrivals }) => arrivals.map((at) => at - sentAt));
const computeShare = (items, matches) => items.filter(matches).length / items.length;
const isLost = ({ arrivals }) => arrivals.length === 0;
const computeLoss = (links) => computeShare(links.flat(), isLost);

function listBurstLengths(links) {
  const outcomes = links.map((messages) => messages.map((message) => (isLost(message) ? 'x' : '.')).join(''));
  return outcomes.flatMap((outcome) => outcome.match(/x+/g) ?? []).map((burst) => burst.length);
}

function countOvertaken(links) {
  return links.flatMap((messages) =>
    messages.filter(({ arrivals }, i) => arrivals[0] > messages[i + 1]?.arrivals[0]),
  ).length;
}

const findLongestDelay = (links) => Math.max(...listDelays(links));
const findLongestBurst = (links) => Math.max(...listBurstLengths(links));

const CLAIMS = [
  { name: 'lossy-link', says: 'drops 10% of heartbeats', measure: computeLoss, min: 0.09, max: 0.11 },
  {
    name: 'bursty-loss',
    says: 'at the same rate as in lossy-link',
    measure: computeLoss,
    min: 0.07,
    max: 0.13,
  },
  {
    name: 'bursty-loss',
    says: 'in bursts',
    measure: (links) => median(listBurstLengths(links)),
    min: 2,
    max: 4,
  },
  { name: 'wan-jitter', says: '80 ms ± 60 ms', measure: findLongestDelay, min: 138, max: 143 },
  { name: 'wan-jitter', says: 'arrive out of order', measure: countOvertaken, min: 10, max: Infinity },
  { name: 'wan-spikes', says: 'The delay spikes', measure: findLongestDelay, min: 1200, max: 1203 },
  {
    name: 'heavy-tail',
    says: 'one in a thousand takes more than 0.5 s',
    measure: (links) => computeShare(listDelays(links), (delay) => delay > 500),
    min: 0.0005,
    max: 0.002,
  },
  { name: 'connection-resets', says: 'one or two heartbeats', measure: findLongestBurst, min: 1, max: 2 },
  { name: 'flapping', says: 'down for a few heartbeats', measure: computeLoss, min: 0.24, max: 0.26 },
  {
    name: 'partition-drop',
    says: 'drops all heartbeats for a while',
    measure: findLongestBurst,
    min: 30,
    max: 31,
  },
  {
    name: 'partition-hold',
    says: 'holds all heartbeats for a while',
    measure: findLongestDelay,
    min: 2900,
    max: 3003,
  },
  {
    name: 'partition-refuse',
    says: 'refuses new ones for a while',
    measure: findLongestBurst,
    min: 30,
    max: 31,
  },
  // 20% of 6 s are left in the queue, whose first heartbeat has by then waited for 1 s.
  {
    name: 'slow-link',
    says: 'every 100 ms need 20% more',
    measure: findLongestDelay,
    min: 950,
    max: 1150,
  },
  { name: 'slow-observer', says: 'processes every heartbeat', measure: computeLoss, min: 0, max: 0 },
];

test.each(CLAIMS)('$name: $says', async ({ name, says, measure, min, max }) => {
  const text = await readText(name);
  expect(text.description).toContain(says);
  const value = measure(await simulateFirstPhase(text, 8));
  expect(value).toBeGreaterThanOrEqual(min);
  expect(value).toBeLessThanOrEqual(max);
});

test('no description denies the crashes of its scenario', async () => {
  expect('Heartbeats are late. No sender crashes.').toMatch(DENIES_CRASHES);
  const denying = [];
  for (const name of await listBuiltInScenarios()) {
    const text = await readText(name);
    if (!DENIES_CRASHES.test(text.description)) continue;
    const [{ nodes }] = await simulateScenarioText(text, { trials: 1 });
    if (nodes.some(({ lives }) => lives.some(({ crashed }) => crashed))) denying.push(name);
  }
  expect(denying).toEqual([]);
});
