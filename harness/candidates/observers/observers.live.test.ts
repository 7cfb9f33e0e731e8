import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { run } from '../../index.ts';

const FILE = fileURLToPath(new URL('../../dev/testing/subjects/observers.js', import.meta.url));
const STAR = {
  heartbeat: { interval: '1s' },
  topology: { shape: 'star', senders: 3 },
  trials: 1,
  warmup: '100ms',
};

async function runScenario(scenario, params, simulate = false) {
  const { json } = await run({ scenario, detectors: [`${FILE}:${params}`], simulate, reporters: [] });
  return json.scenarios[0];
}

test.concurrent('the live store outlasts a kill of the observer, as the simulated one does', async () => {
  const faults = [{ fault: 'crash', node: 'observer', at: '5s', for: '1s', exact: true }];
  const listSuspected = async (simulate) => {
    const { timelines } = await runScenario(
      { ...STAR, duration: '14s', faults },
      'design=remembering',
      simulate,
    );
    return timelines[0].lanes.filter(({ suspicions }) => suspicions.length > 0).map(({ peer }) => peer);
  };
  expect(await listSuspected(true)).toEqual(['n1', 'n2']);
  expect(await listSuspected(false)).toEqual(['n1', 'n2']);
});

test.concurrent('a live observer that blocks is blamed for it, and not the host or the network', async () => {
  const { warnings, invalid } = await runScenario({ ...STAR, duration: '6s' }, 'bug=blocks');
  expect(warnings.map(({ id }) => id)).toContain('blocked-observer');
  expect(invalid).toEqual([]);
});
