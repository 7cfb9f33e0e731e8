import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { createTestFolder } from '../../../dev/testing/projects.ts';
import { readRealSystemTrials } from '../../../dev/testing/suspicions.ts';
import { run } from '../../../index.ts';
import { checkSandboxSupport } from './sandbox-problem.ts';

const star = fileURLToPath(new URL('../../../dev/testing/real-system/star.ts', import.meta.url));
const problem = await checkSandboxSupport();

test.skipIf(problem)(
  `only the server has to detect the crash of a client, and fails if it does not${problem ? `: ${problem.message}` : ''}`,
  async () => {
    const { json, folder } = await run({
      system: [star, `${star}:timeout=1h`],
      out: createTestFolder(),
      reporters: [],
      scenario: {
        warmup: '500ms',
        stretch: false,
        phases: [
          { name: 'calm', for: '2s' },
          { name: 'crash', for: '6s', faults: [{ fault: 'crash', node: 'n2', at: '1s', for: '3s' }] },
        ],
        thresholds: { missed: '<= 0' },
      },
    });
    const { rows, checks } = json.scenarios[0]!;
    const [healthy, blind] = rows.filter(({ modelOf }) => modelOf === undefined);
    expect(readRealSystemTrials(folder!).map(({ product }) => product!.server)).toEqual(['n1', 'n1']);
    expect(healthy).toMatchObject({ views: 1, figures: { crashes: 1, unnoticed: 0 } });
    expect(blind).toMatchObject({ views: 1, figures: { crashes: 1, unnoticed: 1 } });
    expect(checks.map(({ verdict }) => verdict)).toEqual(['pass', 'fail']);
    // Three pairs of nodes are observed for 2 s each.
    expect(blind!.phases[0]!.metrics['observed_time']!.value! * 3600).toBeCloseTo(6, 3);
    // Three of the four nodes send their name, 2 bytes in a UDP packet of 30, at most every 50 ms.
    const { traffic, processes } = healthy!.figures;
    expect(traffic!.messages).toBeGreaterThan(0);
    expect(traffic!.messages).toBeLessThan(16);
    expect(traffic!.wireBytes / traffic!.messages).toBeCloseTo(30, 0);
    expect(traffic!.bytes / traffic!.messages).toBeCloseTo(2, 0);
    expect(healthy!.metrics['wire_bytes_sent']).toMatchObject({ value: traffic!.wireBytes, n: 1 });
    expect(processes!.cpuShare).toBeGreaterThan(0);
    expect(processes!.megabytes).toBeGreaterThan(10);
    const model = rows.find(({ modelOf }) => modelOf !== undefined)!;
    expect(model.metrics['bytes_sent']).toEqual({ value: null });
  },
);
