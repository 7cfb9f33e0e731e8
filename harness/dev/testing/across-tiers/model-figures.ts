/** The law that `run` and `cliff` give each built-in model the figures of its description. */

import { describe, expect, test } from 'vitest';
import { findTippingPoints } from '../../../app/api/cliff.ts';
import { runFromOptions } from '../../../app/api/run.ts';
import type { Ms } from '../../../base/model/cluster.ts';
import type { Figures } from '../../../base/result/row.ts';
import { formatDurationExact } from '../../../base/util/format-time.ts';
import { HOUR } from '../../../base/util/units.ts';
import { parseDetectorInputs } from '../../../candidates/loading/resolve.ts';
import { systems } from '../../../catalogue/systems/index.ts';
import {
  getDefaultSettingValues,
  type System,
  withClusterSize,
} from '../../../catalogue/systems/model/define.ts';
import { predictFigures } from '../../../catalogue/systems/model/figures.ts';
import { findSuite } from '../../../run/scenario/find.ts';
import type { FaultInput } from '../../../run/scenario/schema.ts';
import { scoreSimulatedScenario } from '../score-simulated.ts';
import { selectTierCases } from './variations.ts';

const TOLERANCE = 0.1;
/** The delay of a calm simulated network, and the rounding of a prediction. */
const SLACK_MS: Ms = 5;
const SYSTEMS_SUITE = await findSuite('systems');
/** The senders that `cliff` has. */
const NODES = 3;
const MAX_PHASE_MS: Ms = 12 * HOUR;
/** A longer one is beyond the delays that a fault can add. */
const MAX_ROUND_TRIP_MS: Ms = HOUR;

/** Models are of one kind if they take the same paths through a run. */
function getKind([, system]: [string, System]): string {
  const { use, jitter, roundTrip, holder, with: params } = system.model(getDefaultSettingValues(system));
  if (holder) return holder.final ? 'final lease' : 'lease';
  if (jitter) return 'jitter';
  if (roundTrip) return use === 'missed' ? 'counted pings' : 'round trip';
  return 'randomDelay' in params ? 'random delay' : `one way, ${system.transport}`;
}

async function simulate(
  name: string,
  length: Ms,
  trials: number,
  faults: FaultInput[] = [],
): Promise<Figures> {
  const { json } = await runFromOptions({
    scenario: {
      name: 'law',
      topology: { shape: 'star', senders: NODES },
      heartbeat: { interval: '1s' },
      warmup: '1100s',
      duration: formatDurationExact(length),
      assumeCrashes: true,
      faults,
    },
    detectors: [`system:${name}`],
    simulate: true,
    trials,
    jobs: 1,
  });
  return json.scenarios[0]!.rows[0]!.figures;
}

function expectClose(what: string, actual: Ms | null | undefined, predicted: Ms): void {
  const message = `${what} is ${actual} ms, but the description gives ${predicted} ms`;
  expect(Math.abs((actual ?? Number.NaN) - predicted), message).toBeLessThanOrEqual(
    TOLERANCE * predicted + SLACK_MS,
  );
}

export function defineModelFigureTests(tier: Parameters<typeof selectTierCases>[0]): void {
  const models = selectTierCases(tier, Object.entries(systems), getKind);

  test.each(SYSTEMS_SUITE.scenarios)('%s has no warning about itself', async (scenario) => {
    const detectors = parseDetectorInputs(
      models.map(([name]) => `system:${name}`),
      '.',
    );
    const { warnings } = await scoreSimulatedScenario(scenario, { detectors });
    // A cliff is a finding about a system's timeout.
    expect(warnings.filter(({ id }) => id !== 'cliff')).toEqual([]);
  });

  describe.each(models)('%s', (name, unsized) => {
    const system = withClusterSize(unsized, NODES);
    const { toleratedPause, meanDetection, worstDetection, toleratedRoundTrip } = predictFigures(system);
    const { interval, roundTrip } = system.model(getDefaultSettingValues(system));

    test('a run measures the predicted detection times and tolerated pause', async () => {
      // Each trial has its own phases of the periodic checks.
      const figures = await simulate(name, Math.min(MAX_PHASE_MS, 100 * interval), 60);
      expectClose('the mean detection', figures.mean, meanDetection);
      expectClose('the worst detection', figures.slowest, worstDetection);
      expectClose('the tolerated pause', figures.toleratedPause?.time, toleratedPause);
    });

    test('a pause just below the tolerated one causes no false positive, and a long one does', async () => {
      const length = 1.2 * worstDetection + 2000 + 2 * interval;
      const countAt = async (pause: Ms): Promise<number> =>
        (
          await simulate(name, length, 20, [
            { fault: 'pause', node: 'senders', at: '1s', for: formatDurationExact(pause) },
          ])
        ).falsePositives;
      expect(await countAt(0.99 * toleratedPause - SLACK_MS)).toBe(0);
      expect(await countAt(1.1 * worstDetection)).toBeGreaterThan(0);
    });

    // A run cannot measure the round trip of a model whose heartbeats go one way.
    if (roundTrip && toleratedRoundTrip !== 'any' && toleratedRoundTrip < MAX_ROUND_TRIP_MS)
      test('a round trip just below the tolerated one causes no false positive, and one above it does', async () => {
        const length = Math.min(MAX_PHASE_MS / 2, 60 * worstDetection);
        const countAt = async (share: number): Promise<number> => {
          const links = {
            from: 'senders',
            to: 'observers',
            ways: 'both',
            for: formatDurationExact(length),
          } as const;
          const delay = `${Math.round((share * toleratedRoundTrip) / 2)}ms`;
          const faults = [
            { fault: 'ramp', ...links, end: delay, steps: 100, at: '0s' },
            { fault: 'latency', ...links, delay, at: links.for },
          ];
          return (await simulate(name, 2 * length, 2, faults as FaultInput[])).falsePositives;
        };
        expect(await countAt(1 - TOLERANCE)).toBe(0);
        expect(await countAt(1 + TOLERANCE)).toBeGreaterThan(0);
      });

    test('cliff finds the predicted tolerated pause', async () => {
      const step = toleratedPause / 50;
      const [point] = await findTippingPoints({
        what: 'pause',
        detectors: [`system:${name}`],
        simulate: true,
        interval: 100,
        step,
        upTo: 60 * step,
        trials: 10,
        trying: () => undefined,
      });
      expect(point!.heartbeat!.interval).toBeCloseTo(interval, 2);
      expectClose('the tolerated pause', point!.survived, toleratedPause);
    });
  });
}
