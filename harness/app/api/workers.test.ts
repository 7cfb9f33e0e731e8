import { expect, test } from 'vitest';
import { withRemoteWorkers } from './workers.ts';

const { signal: stop } = new AbortController();
const request = { address: 'redis://queue', where: 'flag --workers', stop, say: () => undefined };

test('are refused where nothing is simulated, before anything connects', async () => {
  const scenarios = [{ cluster: 'live' }, { cluster: 'real' }] as const;
  const refused = withRemoteWorkers({ ...request, scenarios }, () => Promise.resolve());
  await expect(refused).rejects.toMatchObject({ code: 'conflicting-options', where: 'flag --workers' });
});

test('are not needed', async () => {
  await withRemoteWorkers({ ...request, address: undefined }, (workers) => {
    expect(workers).toBeUndefined();
    return Promise.resolve();
  });
});
