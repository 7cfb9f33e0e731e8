/** The law that the table of `tune` agrees with `run`, for every built-in detector and wrapper. */
import { describe, expect, test } from 'vitest';
import { detectorWrappers } from '../../../../detectors/wrappers/index.ts';
import { runFromOptions } from '../../../app/api/run.ts';
import { tuneSettings } from '../../../app/api/tune-settings.ts';
import type { WrapperParams } from '../../../base/detector.ts';
import type { Ms, Transport } from '../../../base/model/cluster.ts';
import type { Row } from '../../../base/result/row.ts';
import { Rng } from '../../../base/stats/random.ts';
import { formatWrittenParams, toWrittenParams } from '../../../candidates/loading/label.ts';
import { detectorPresets } from '../../../candidates/loading/lineups.ts';
import type { ComparedSetting } from '../../../judge/tuning/settings-result.ts';
import type { FaultInput, ScenarioInput } from '../../../run/scenario/schema.ts';

export interface TableQuestion {
  readonly spec: string;
  readonly interval: Ms;
  readonly transport: Transport;
  readonly roundTrip: boolean;
  /** The round-trip time of the link. */
  readonly network: Ms;
  /** The number of simulated links. */
  readonly senders: number;
}

const WARMUP_HEARTBEATS = 1100;
/** The delay and the jitter of a calm simulated link, and the rounding of a figure. */
const SLACK_MS: Ms = 5;
/** How far a rate that is marked as an estimate may lie outside the interval of a count. */
const RATE_FACTOR = 1.25;

/** Draws one question for each built-in detector, and spreads all wrappers over them. */
export function drawTableQuestions(seed: number, senders: number): TableQuestion[] {
  const rng = new Rng(seed, 'table questions');
  const pick = <T>(values: readonly T[]): T => values[Math.floor(rng.float() * values.length)]!;
  const wrappers = rng.shuffled(detectorWrappers.map(({ name }) => name as keyof WrapperParams));
  const count = detectorPresets['all']!(1000).length;
  return rng.shuffled([...new Array(count).keys()]).map((index, i) => {
    const interval = pick([500, 1000, 4000]);
    const { use, with: params } = detectorPresets['all']!(interval)[index]!;
    const drawTime = (least: number, most: number): string =>
      `${Math.round(interval * (least + (most - least) * rng.float()))}ms`;
    const wrapperParams: Required<WrapperParams> = {
      samples: pick(['skip-if-suspected', `drop-above:${drawTime(1.2, 2.8)}`, `clamp:${drawTime(1.2, 2.8)}`]),
      health: pick([1, 8]),
      backdate: pick([0.5, 1]),
      replyWait: pick(['100%', '0%:3']),
      firstProbes: `${drawTime(0.3, 1)}:2`,
      minTimeout: drawTime(2.1, 3.9),
      maxTimeout: drawTime(1.1, 2.9),
      pauseGuard: drawTime(1, 3),
      check: drawTime(0.2, 1.5),
      pingCheck: drawTime(0.2, 0.9),
      randomDelay: `0s:${drawTime(0.2, 2)}`,
      keptDelay: drawTime(0.2, 2),
      cutoff: drawTime(0.25, 0.9),
      answerTimeout: drawTime(0.25, 0.9),
      maxRoundTrip: drawTime(0.25, 0.9),
    };
    const wrapper = wrappers[i];
    const written = toWrittenParams({ ...params, ...(wrapper && { [wrapper]: wrapperParams[wrapper] }) });
    return {
      spec: [use, formatWrittenParams(written).join(',')].filter(Boolean).join(':'),
      interval,
      transport: pick(['oneshot', 'stream'] as const),
      roundTrip: rng.float() < 2 / 3,
      network: pick([0, 0.2 * interval]),
      senders,
    };
  });
}

async function predict(question: TableQuestion, loss: string): Promise<ComparedSetting> {
  const { spec, network, senders: _, ...link } = question;
  return (await tuneSettings({ detectors: [spec], ...link, network: `${network}ms`, loss })).settings[0]!;
}

async function simulate(
  { spec, interval, transport, roundTrip, network, senders }: TableQuestion,
  intervals: number,
  { faults = [], background = [] }: { faults?: FaultInput[]; background?: FaultInput[] },
): Promise<Row> {
  const latency = network > 0 ? [{ fault: 'latency', delay: `${network / 2}ms` }] : [];
  const scenario = {
    topology: { shape: 'star', senders },
    heartbeat: { interval: `${interval}ms`, transport, ...(roundTrip && { roundTrip }) },
    warmup: `${WARMUP_HEARTBEATS * interval}ms`,
    duration: `${intervals * interval}ms`,
    truth: { paused: 'trust', partitioned: 'trust' },
    assumeCrashes: true,
    background: [...latency, ...background],
    faults,
  } as ScenarioInput;
  const { json } = await runFromOptions({ scenario, detectors: [spec], trials: 1, simulate: true, jobs: 1 });
  return json.scenarios[0]!.rows[0]!;
}

/** Each sender has its own phase, and meets the fault once, so that no detector learns from an earlier one. */
async function countFalsePositives(
  question: TableQuestion,
  fault: 'pause' | 'partition',
  length: Ms,
): Promise<number> {
  const target = fault === 'pause' ? { node: 'senders' } : { from: 'senders', to: 'observer', ways: 'both' };
  const faults = [{ fault, ...target, at: '1s', for: `${Math.round(length)}ms` } as FaultInput];
  return (await simulate(question, 30, { faults })).figures.falsePositives;
}

export function defineTableFigureTests(questions: readonly TableQuestion[]): void {
  describe.each(questions)('%j', (question) => {
    const { interval, transport } = question;
    const loss = transport === 'stream' ? '20%' : '8%';

    test('has the times of a run, and survives what it tolerates', async () => {
      const { detection, pause, outage, adapts, tie, expiresWithoutFault } = await predict(question, loss);
      const { figures } = await simulate(question, 200, {});
      if (expiresWithoutFault) return expect(figures.falsePositives).toBeGreaterThan(0);
      // Even the slight jitter of a calm link lengthens a learned timeout, which can then miss a check.
      const pingCheck = Number(/pingCheck=(\d+)ms/.exec(question.spec)?.[1] ?? 0);
      const lengthening = adapts ? 0.01 * detection.worst + pingCheck : 0;
      expect(figures.mean).toBeGreaterThan(0.9 * detection.mean);
      expect(figures.mean).toBeLessThan(1.1 * detection.mean + lengthening);
      expect(figures.p99).toBeLessThanOrEqual(detection.worst + lengthening + SLACK_MS);
      expect(figures.toleratedPause!.time).toBeGreaterThanOrEqual(pause - SLACK_MS);
      const unclaimed = lengthening + (adapts && tie ? 1 : 0.15) * interval;
      expect(figures.toleratedPause!.time).toBeLessThanOrEqual(pause + unclaimed);
      for (const [fault, tolerated] of [
        ['pause', pause],
        ['partition', outage[transport]!],
      ] as const) {
        if (tolerated > 2 * SLACK_MS)
          expect(await countFalsePositives(question, fault, tolerated - SLACK_MS), fault).toBe(0);
      }
    });

    test('has the rate of a run, or a reason why it has none', async () => {
      const { falsePositives, uncalculated } = await predict(question, loss);
      const [rate] = falsePositives;
      if (!rate) return expect(uncalculated).toBeDefined();
      const { metrics } = await simulate(question, 5000, {
        background: [{ fault: 'loss', rate: loss } as FaultInput],
      });
      const { low, high } = metrics['false_positive_rate']!;
      const factor = rate.accuracy === 'about' ? RATE_FACTOR : 1.05;
      expect(rate.perDay / 24).toBeGreaterThanOrEqual(low! / factor);
      if (rate.accuracy !== 'at most') expect(rate.perDay / 24).toBeLessThanOrEqual(high! * factor);
    });
  });
}
