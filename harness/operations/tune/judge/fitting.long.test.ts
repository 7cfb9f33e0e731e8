import { expect, test } from 'vitest';
import { systems } from '../../../catalogue/systems/index.ts';
import { getDefaultSettingValues } from '../../../catalogue/systems/model/define.ts';
import { computeSteadyStateTimeout } from '../../../catalogue/systems/model/modelled-detector.ts';
import {
  areValuesRecommendable,
  listTunableSettings,
} from '../../../catalogue/systems/model/suggested-values.ts';
import { buildSteadyHeartbeats, buildTestObservation, buildTestTrace } from '../../../dev/testing/traces.ts';
import { Recording } from '../../../judge/tuning/recording.ts';
import { getLeaseHolderModel } from '../../../judge/tuning/system-replay.ts';
import { explainRejectedLongTimeout, fitValuesToLongestSilences } from './fitting.ts';

const adjustable = Object.entries(systems).filter(([, system]) => listTunableSettings(system).length > 0);
const SILENCE_MARGIN = 1.1;

test.each(adjustable)('%s outlasts a long silence, or refuses what that takes', (name, system) => {
  const today = getDefaultSettingValues(system);
  const { holder, ...own } = system.model(today);
  const interval = Math.min(own.interval, holder?.interval ?? Number.POSITIVE_INFINITY);
  const perHeartbeat = Math.ceil(own.interval / interval);
  // The gap is four times as long as the current settings tolerate.
  const lost = Math.ceil((4 * computeSteadyStateTimeout(holder ?? own)) / interval) + 2 * perHeartbeat;
  const from = 500 * perHeartbeat;
  const count = 1000 * perHeartbeat + lost;
  const beats = buildSteadyHeartbeats(count, interval, (seq) =>
    seq > from && seq <= from + lost ? null : 1,
  );
  const recording = new Recording(
    buildTestTrace([buildTestObservation(beats)], { about: { interval } }),
    'a',
  );
  const found = fitValuesToLongestSilences(system, today, recording, SILENCE_MARGIN);
  for (const values of found) {
    expect(areValuesRecommendable(system, values)).toBe(true);
    const model = system.model(values);
    expect(computeSteadyStateTimeout(getLeaseHolderModel(recording, model) ?? model)).toBeGreaterThan(
      SILENCE_MARGIN * lost * interval,
    );
  }
  // Celery is skipped, because its heartbeat timeout is limited by the value that RabbitMQ offers.
  if (name === 'celery') return;
  // No value outlasts gRPC's keepalive.
  if (name === 'cockroachdb:rpc') return expect(found).toEqual([]);
  expect(found.length > 0 || explainRejectedLongTimeout(system, today, recording) !== undefined).toBe(true);
});
