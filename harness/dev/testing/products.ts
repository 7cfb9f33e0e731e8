/** Real products, each with one crash: gossip, Raft, a replica set and clusters in Java. */
import { expect, test } from 'vitest';
import type { Failover } from '../../base/result.ts';
import { messageOf } from '../../base/util/errors.ts';
import { systems } from '../../catalogue/systems/index.ts';
import { run } from '../../index.ts';
import { provisionPrograms, wantedBy } from '../../run/cluster/real/install.ts';
import { sandboxProblem } from '../../run/cluster/real/sandbox-problem.ts';
import { preciseCrashes } from './fault-checks.ts';
import { temporaryFolder } from './projects.ts';
import { productTrials, recordedSuspicions } from './suspicions.ts';

const problem = (await sandboxProblem())?.message;

/** Why it cannot be started here; undefined if it can. The first time, this installs it. */
const obstacleTo = async (name: string): Promise<string | undefined> =>
  problem ??
  (await provisionPrograms(wantedBy(systems[name]!), () => undefined).then(
    () => undefined,
    (error: unknown) => messageOf(error),
  ));

export function testProducts(names: readonly string[]): void {
  test.for(names)(
    '%s notices a machine that falls silent, about when its model says',
    async (name, { skip }) => {
      const obstacle = await obstacleTo(name);
      skip(obstacle !== undefined, obstacle);
      const { json, folder } = await run({
        system: name,
        out: temporaryFolder(),
        reporters: [],
        scenario: {
          heartbeat: { interval: '1s' },
          warmup: '5s',
          duration: '20s',
          faults: [{ fault: 'crash', node: 'senders', at: '1s', for: '15s', sockets: 'silent' }],
        },
      });
      const { rows, invalid } = json.scenarios[0]!;
      const [product, model] = rows;
      expect(invalid).toEqual([]);
      const trials = productTrials(folder!);
      const [{ at, node, noticed }] = product!.failovers as [Failover];
      const suspicions = recordedSuspicions(trials[0]!).filter(
        ({ peer, from }) => peer === node && from > at,
      );
      expect(noticed).toBeCloseTo(Math.min(...suspicions.map(({ from }) => from - at)), 2);
      const { crashes, typical } = product!.figures;
      expect(crashes).toBe(preciseCrashes(trials));
      // a discarded crash has no detection time, but members have noticed it all the same
      const detection = crashes > 0 ? typical : noticed;
      // product and model each draw their timeouts at random, as in Raft from one to two election timeouts
      expect(detection).toBeGreaterThan(0.4 * model!.figures.typical!);
      expect(detection).toBeLessThan(3 * model!.figures.typical!);
      if (systems[name]!.run!.client) expect(product!.figures.writes!.failed.length).toBeGreaterThan(0);
    },
  );
}
