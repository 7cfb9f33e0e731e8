/** A real cluster delivers each fault of a node. `network.live.test.ts` has the faults of links. */
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { createTestFolder } from '../../../dev/testing/projects.ts';
import { listRecordedSuspicions, readRealSystemTrials } from '../../../dev/testing/suspicions.ts';
import { run } from '../../../index.ts';
import { checkSandboxSupport } from './sandbox-problem.ts';

const system = fileURLToPath(new URL('../../../dev/testing/real-system/system.ts', import.meta.url));
const FAULTS = [
  { fault: 'shutdown', node: 'leader', exact: true },
  { fault: 'crash', node: 'n2', exact: true },
  { fault: 'kill-process', node: 'n2', process: 'member.ts' },
  { fault: 'partition', from: 'leader', to: 'all' },
  { fault: 'pause', node: 'n2' },
];

test.skipIf(await checkSandboxSupport())(
  'a node is suspected during each fault, and trusted after it',
  async () => {
    const { json, folder } = await run({
      system,
      out: createTestFolder(),
      reporters: [],
      scenario: {
        warmup: '500ms',
        duration: `${1 + 8 * FAULTS.length}s`,
        stretch: false,
        faults: FAULTS.map((fault, i) => ({ ...fault, at: `${1 + 8 * i}s`, for: '3s' })),
      },
    });
    const [trial] = readRealSystemTrials(folder);
    const suspicions = listRecordedSuspicions(trial).filter(({ peer }) => peer === 'n2');
    const { faultRecords, end } = trial;
    expect(faultRecords).toHaveLength(FAULTS.length);
    for (const [i, { ended }] of faultRecords.entries()) {
      const nextFaultAt = faultRecords[i + 1]?.began[0] ?? end.end;
      const ongoing = suspicions.filter(({ from, until }) => from < ended[0] && until >= ended[0]);
      expect(
        ongoing.map(({ until }) => until < nextFaultAt),
        FAULTS[i].fault,
      ).toEqual([true, true]);
    }

    const [{ failovers, figures }] = json.scenarios[0].rows;
    expect(failovers.map(({ kind }) => kind)).toEqual(['stopped', 'killed', 'process', 'isolated', 'paused']);
    // A node sends its name, which is 2 bytes in a UDP packet of 30.
    expect(figures.traffic.wireBytes / figures.traffic.messages).toBeCloseTo(30, 0);
    expect(figures.processes.megabytes).toBeGreaterThan(10);
  },
);
