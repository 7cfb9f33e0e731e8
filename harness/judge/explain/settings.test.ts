import { expect, test } from 'vitest';
import { resolveCandidateByName } from '../../candidates/loading/resolve.ts';
import { describeCandidateToExplain } from './settings.ts';

test('the model of a system can have a parameter that every detector accepts', async () => {
  const candidate = await resolveCandidateByName('system:akka:pauseGuard=1s', 1000, 'test');
  expect(await describeCandidateToExplain(candidate, 1000)).toMatchObject({ kind: 'system' });
});
