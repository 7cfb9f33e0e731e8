/** Each fault of a page has the same verdicts in virtual time and live. */
import { beforeAll, expect, test } from 'vitest';
import type { Result } from '../../../base/result.ts';
import { describePageFailures, runBackgroundPages } from '../background-page.ts';

/** No timeout ends within a trial, so that only the faults act, however late the host is. */
const SETTINGS = 'interval=2s,timeout=20s';
const NO_RETURN = 'fail no-recovery';

function mustRecoverFrom(...faults: string[]): object {
  const recovery = { name: 'recovery', for: '5s', expect: [{ trusted: { nodes: 'all', within: '4.5s' } }] };
  const phases = faults.map((fault) => ({ name: fault, for: '2s', faults: [{ fault, node: 'client' }] }));
  return { stretch: false, trials: 1, warmup: '200ms', phases: [...phases, recovery] };
}

const CASES = {
  healthy: { scenario: mustRecoverFrom('hide', 'freeze', 'offline'), settings: SETTINGS, failures: [] },
  hide: {
    scenario: mustRecoverFrom('hide'),
    settings: `${SETTINGS},closesWhenHidden=true,staysClosedWhenShown=true`,
    failures: [NO_RETURN],
  },
  freeze: {
    scenario: mustRecoverFrom('freeze'),
    settings: `${SETTINGS},givesUpAfterError=true`,
    failures: [NO_RETURN],
  },
  offline: {
    scenario: mustRecoverFrom('offline'),
    settings: `${SETTINGS},givesUpAfterError=true`,
    failures: [NO_RETURN],
  },
};

export function definePageFaultTests(flags: readonly string[]): void {
  let result: Result;

  beforeAll(async () => {
    result = await runBackgroundPages(CASES, flags);
  });

  test.each(Object.entries(CASES))('%s', (name, { failures }) => {
    expect(describePageFailures(result, name)).toEqual(failures);
  });
}
