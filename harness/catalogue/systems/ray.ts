import type { Ms } from '../../base/model/cluster.ts';
import { logLines } from './logs/lines.ts';
import {
  defineSystem,
  millisecondsSetting,
  numberSetting,
  type SettingValues,
  type SystemDetectorModel,
} from './model/define.ts';
import { unmodelledKey } from './model/unmodelled.ts';

/**
 * Each check starts one period after the previous one has ended.
 * @param failsAfter the time that a failed check takes
 */
function modelChecks(values: SettingValues, failsAfter: Ms): SystemDetectorModel {
  const interval = values['RAY_health_check_period_ms']!;
  return {
    interval,
    deadlineFrom: 'probe',
    waits: 'fixed-delay',
    use: 'fixed',
    with: {
      timeout: values['RAY_health_check_failure_threshold']! * (interval + failsAfter),
      answerTimeout: values['RAY_health_check_timeout_ms']!,
      // Each refusal takes a round trip.
      ...(failsAfter === 0 && { backdate: -values['RAY_health_check_failure_threshold']! }),
    },
  };
}

export default defineSystem({
  title: 'Ray nodes',
  version: 'ray-project/ray@0006bd6 (defaults) and @0718d5b (timers)',
  source: 'src/ray/common/ray_config_def.h; src/ray/gcs/gcs_health_check_manager.cc',
  verified: 'source',
  protocol: 'probe',
  transport: 'stream',
  crash: { who: 'a node', watcher: 'the GCS', next: 'its tasks are rescheduled' },
  settings: {
    RAY_health_check_failure_threshold: numberSetting(
      5,
      'Number of consecutive failed checks before a node is marked as dead.',
      {
        tune: [2, 3, 5, 8, 10, 20, 30],
      },
    ),
    RAY_health_check_timeout_ms: millisecondsSetting('10s', 'Timeout of one check.', {
      tune: ['1s', '2s', '3s', '5s', '10s', '20s', '30s'],
    }),
    RAY_health_check_period_ms: millisecondsSetting(
      '3s',
      'Delay between the end of a check and the next check.',
    ),
  },
  unmodelled: [
    unmodelledKey(
      ['num_heartbeats_timeout', 'raylet_heartbeat_period_milliseconds'],
      'Older versions of Ray use it instead of health checks',
    ),
  ],
  model: (values) => modelChecks(values, values.RAY_health_check_timeout_ms),
  conditions: {
    assumed: 'the node is silent',
    others: [{ when: 'the node refuses connections', model: (values) => modelChecks(values, 0) }],
  },
  limits: 'none',
  note: 'All settings are environment variables of the head node.',
  log: logLines({
    suspicion: 'has been marked dead because the detector has missed too many heartbeats',
    suspect: [/node with node id:? (?<peer>\w+).* has been marked dead because the detector/],
  }),
});
