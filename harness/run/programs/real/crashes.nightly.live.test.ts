/** Tests that the crashes of a small real system are counted and timed. */
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import type { Row } from '../../../base/result/row.ts';
import { run } from '../../../index.ts';
import { checkSandboxSupport } from './sandbox-problem.ts';

const small = fileURLToPath(new URL('../../../dev/testing/real-system/system.ts', import.meta.url));
const problem = await checkSandboxSupport();

describe.skipIf(problem)(`a small product${problem ? `: ${problem.message}` : ''}`, () => {
  test('notices each crash, as its model says', async () => {
    const { json } = await run({
      system: small,
      scenario: {
        warmup: '500ms',
        duration: '12s',
        faults: [{ fault: 'crash', node: 'senders', at: '1s', every: '5s', for: '2s' }],
        // `abortOnFail` makes the trials run in rounds, and the first round has only the model's trial.
        thresholds: { missed: { limit: '< 3', abortOnFail: true } },
      },
    });
    const [product, model] = json.scenarios[0]!.rows;
    expect(product).toMatchObject({ label: 'system', figures: { crashes: 2, unnoticed: 0 } });
    expect(model).toMatchObject({ modelOf: 'system', figures: { crashes: 2, unnoticed: 0 } });
    // A busy machine can delay detection, but never make it earlier.
    expect(product!.figures.typical).toBeGreaterThan(340);
    expect(product!.figures.typical).toBeLessThan(1500);
    expect(json.scenarios[0]!.invalid).toEqual([]);
  });

  test('a polite stop, an isolation and a killed process of whoever leads are told apart', async () => {
    const { json } = await run({
      system: small,
      scenario: {
        warmup: '500ms',
        duration: '16s',
        stretch: false,
        faults: [
          { fault: 'shutdown', node: 'leader', at: '1s', for: '2s', exact: true },
          { fault: 'partition', from: 'leader', to: 'all', at: '6s', for: '2s' },
          { fault: 'kill-process', node: 'n2', process: 'member.ts', at: '11s', for: '2s' },
        ],
      },
    });
    const [{ failovers, figures }] = json.scenarios[0]!.rows as [Row];
    expect(failovers!.map(({ kind, node }) => [kind, node])).toEqual([
      ['stopped', 'n2'],
      ['isolated', 'n2'],
      ['process', 'n2'],
    ]);
    // A busy machine can delay detection, but never make it earlier.
    for (const { noticed } of failovers!) expect(noticed).toBeGreaterThan(340);
    expect(figures).toMatchObject({ crashes: 1, unnoticed: 0 });
  });
});
