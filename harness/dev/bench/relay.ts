/**
 * Compares the relay, which impairs packets between real systems, with the kernel, which forwards packets on
 * unimpaired links (`npm run bench`). The two paths are measured in alternating rounds.
 */

import type { Ms } from '../../base/model/cluster.ts';
import type { LinkImpairment } from '../../base/model/fault.ts';
import { formatPercent, formatThreeDigits } from '../../base/util/units.ts';
import { checkSandboxSupport } from '../../run/programs/real/sandbox-problem.ts';
import { startSandboxedTestNetwork } from '../testing/real-network/start.ts';
import { formatMedianAndP99, printBenchmarkHeader, printLine } from './print.ts';

const ROUNDS = 3;
/** A negligible loss rate, which routes packets through the relay without affecting them. */
const NEGLIGIBLE_IMPAIRMENT: LinkImpairment = { loss: 1e-12 };
const IMPAIRMENT_BY_PATH: Readonly<Record<string, LinkImpairment | undefined>> = {
  kernel: undefined,
  relay: NEGLIGIBLE_IMPAIRMENT,
};

printBenchmarkHeader();

const problem = await checkSandboxSupport();
if (problem) printLine(problem.explained().message);
else await measureRelay();

async function measureRelay(): Promise<void> {
  const network = await startSandboxedTestNetwork();
  /** Sends `count` UDP probes under an impairment, and returns the probes that arrived. */
  const sendProbes = async (impairment: LinkImpairment | undefined, count: number, every: Ms) => {
    if (impairment) await network.impair([[1, 2]], impairment);
    const { arrived } = await network.probe({ transport: 'udp', count, every, patience: 200 });
    await network.heal();
    return arrived;
  };
  try {
    const delays = new Map<string, Ms[]>();
    const rates = new Map<string, number[]>();
    for (let roundIndex = 0; roundIndex < ROUNDS; roundIndex++) {
      for (const [path, impairment] of Object.entries(IMPAIRMENT_BY_PATH)) {
        const calm = await sendProbes(impairment, 500, 2);
        delays.set(path, [...(delays.get(path) ?? []), ...calm.map(({ delay }) => delay)]);
        const flood = await sendProbes(impairment, 20_000, 0);
        const took = flood.at(-1)!.at - flood[0]!.at;
        rates.set(path, [...(rates.get(path) ?? []), (1000 * flood.length) / took]);
      }
    }
    for (const path of Object.keys(IMPAIRMENT_BY_PATH))
      printLine(
        `${path.padEnd(8)} ${formatMedianAndP99(delays.get(path)!)} one way   ${formatThreeDigits(Math.max(...rates.get(path)!))} packets/s of 100 bytes`,
      );
    for (const delay of [5, 50]) {
      const arrived = await sendProbes({ delay }, 1000, 2);
      printLine(
        `a delay of ${delay} ms is off by ${formatMedianAndP99(arrived.map((probe) => probe.delay - delay))}`,
      );
    }
    for (const loss of [0.01, 0.2]) {
      const count = 20_000;
      const arrived = await sendProbes({ loss }, count, 0.2);
      const error = 2 * Math.sqrt((loss * (1 - loss)) / count);
      printLine(
        `a loss of ${formatPercent(loss)} was ${formatPercent(1 - arrived.length / count)} of ${count} packets (chance alone: ± ${formatPercent(error)})`,
      );
    }
  } finally {
    await network.close();
  }
}
