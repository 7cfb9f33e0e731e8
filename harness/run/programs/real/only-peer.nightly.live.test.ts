import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { createTestFolder } from '../../../dev/testing/projects.ts';
import { readRealSystemTrials } from '../../../dev/testing/suspicions.ts';
import { run } from '../../../index.ts';
import { checkSandboxSupport } from './sandbox-problem.ts';

const system = fileURLToPath(
  new URL('../../../dev/testing/real-system/watching-clients.ts', import.meta.url),
);
const problem = await checkSandboxSupport();

test.skipIf(problem)(
  `a line without a name and an exit are both suspicions of the server${problem ? `: ${problem.message}` : ''}`,
  async () => {
    const { json, folder } = await run({
      system: [system, `${system}:timeout=1h`],
      out: createTestFolder(),
      reporters: [],
      scenario: {
        warmup: '500ms',
        stretch: false,
        phases: [
          { name: 'crash', for: '14s', faults: [{ fault: 'crash', node: 'n1', at: '1s', for: '3s' }] },
        ],
        thresholds: { missed: '<= 0' },
      },
    });
    const { rows, checks } = json.scenarios[0]!;
    const [healthy, blind] = rows.filter(({ modelOf }) => modelOf === undefined);
    expect(healthy).toMatchObject({ views: 2, figures: { crashes: 1, unnoticed: 0 } });
    expect(blind).toMatchObject({ views: 2, figures: { crashes: 1, unnoticed: 1 } });
    expect(checks.map(({ verdict }) => verdict)).toEqual(['pass', 'fail']);
    const trial = readRealSystemTrials(folder!).find(({ plan }) => plan.pattern!.label === healthy!.label)!;
    const { opinions } = trial.observations.find(({ link }) => link.from === 'n1' && link.to === 'n3')!;
    // Only a process that was started again can trust the server again.
    expect(opinions[0]!.map(({ state }) => state).join()).toContain('suspect,trust');
  },
);
