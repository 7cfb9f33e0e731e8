/**
 * Compares the error of a live delay line with that of Toxiproxy's latency toxic (`npm run bench`). Both links
 * run side by side in one trial, so a busy host affects them alike.
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runFromOptions } from '../../app/api/run.ts';
import type { Ms, NodeId, Transport } from '../../base/model/cluster.ts';
import { findMax } from '../../base/stats/arrays.ts';
import { formatThreeDigits } from '../../base/util/units.ts';
import type { ScenarioInput } from '../../run/scenario/schema.ts';
import { openTraces } from '../../trace/find.ts';
import { listObservations, type Trace } from '../../trace/trace.ts';
import { formatMedianAndP99, printBenchmarkHeader, printGoal, printRow } from './print.ts';

const WARMUP_MS: Ms = 2000;
const MEASURED_MS: Ms = 30_000;
const DELAY_MS: Ms = 200;
const PEAK_MS: Ms = 2000;
const MAX_PEAK_ERROR = 0.05;

printBenchmarkHeader();
for (const transport of ['oneshot', 'stream'] as const) {
  const trace = await record(buildScenario(transport));
  for (const [label, sender] of [
    ['latency toxic', 'n1'],
    ['delay line', 'n2'],
  ] as const) {
    const errors = listDelays(trace, sender).map((delay) => delay - DELAY_MS);
    printRow(`${transport}, ${label}`, `off by ${formatMedianAndP99(errors)}`, `n = ${errors.length}`);
  }
  const longest = findMax(listDelays(trace, 'n3'));
  printRow(
    `${transport}, spike of ${PEAK_MS} ms`,
    `${formatThreeDigits(longest - PEAK_MS)} ms above its peak`,
  );
  printGoal('the longest delay is within 5% of the peak', Math.abs(longest / PEAK_MS - 1) <= MAX_PEAK_ERROR);
}

/** The delay of `n2` ends before the trial does, so its link gets a delay line. That of `n1` does not. */
function buildScenario(transport: Transport): ScenarioInput {
  const delay = `${DELAY_MS}ms`;
  return {
    heartbeat: { interval: '50ms', transport },
    warmup: `${WARMUP_MS}ms`,
    duration: `${MEASURED_MS + 2000}ms`,
    faults: [
      { fault: 'latency', from: 'n1', delay },
      { fault: 'latency', from: 'n2', delay, for: `${MEASURED_MS + 1000}ms` },
      { fault: 'spike', from: 'n3', peak: `${PEAK_MS}ms`, at: '5s', for: '3s' },
    ],
  };
}

async function record(scenario: ScenarioInput): Promise<Trace> {
  const out = mkdtempSync(join(tmpdir(), 'flatline-delay-line-'));
  try {
    await runFromOptions({ scenario, detectors: ['fixed:timeout=5s'], out });
    return openTraces('latest', out)[0]!;
  } finally {
    rmSync(out, { recursive: true, force: true });
  }
}

/** Returns the time that each heartbeat took, leaving out the start of the faults. */
function listDelays(trace: Trace, sender: NodeId): Ms[] {
  const { sentAt, at } = listObservations(trace).find(({ link }) => link.from === sender)!.heard;
  const from = WARMUP_MS + 500;
  return [...sentAt].flatMap((sent, i) => (sent >= from && sent < from + MEASURED_MS ? at[i]! - sent : []));
}
