import { expect, test } from 'vitest';
import {
  buildFaultCaseRows,
  type FaultCaseName,
  NAIVE_DETECTOR_FAULT_CASES,
  simulateFaultCase,
} from '../../../docs/learn/lab/3-build-it.ts';

test.each(Object.keys(NAIVE_DETECTOR_FAULT_CASES) as FaultCaseName[])(
  'chapter 3, %s: a suspicion is right only while the server is down, or its first heartbeat is on the way',
  async (name) => {
    const [server, , , ...opinions] = buildFaultCaseRows(name, await simulateFaultCase(name));
    const down = server!.states!.filter(({ bad }) => bad);
    const right = opinions.flatMap(({ blocks }) => blocks!).filter(({ kind }) => kind === 'right');
    expect(
      right.filter(
        ({ from, until }) =>
          !down.some((downtime) => downtime.from <= from && until <= downtime.until + 1500),
      ),
    ).toEqual([]);
  },
);

test('chapter 3: after a restart, the first try raises a false alarm until the end, and the repaired one none', async () => {
  const [, , , first, repaired] = buildFaultCaseRows('restart', await simulateFaultCase('restart'));
  expect(first!.blocks!.filter(({ kind }) => kind === 'wrong')).toMatchObject([{ until: 60_000 }]);
  expect(repaired!.blocks!.filter(({ kind }) => kind === 'wrong')).toEqual([]);
});
