import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { buildScoredTimelineData } from '../../../docs/learn/lab/detectors.ts';
import {
  buildPlaygroundCommand,
  buildPlaygroundScenario,
  DEFAULT_PLAYGROUND_CONTROLS,
  PLAYGROUND_TIMELINE_WINDOW,
  type PlaygroundControls,
  playgroundScenarioToYaml,
  simulateFullPlaygroundScenario,
} from '../../../docs/learn/lab/playground.ts';
import type { Result } from '../../base/result.ts';
import { flatline } from '../testing/cli.ts';
import { splitShellArguments } from '../testing/guides.ts';
import { createTestFolder } from '../testing/projects.ts';

const states: readonly PlaygroundControls[] = [
  DEFAULT_PLAYGROUND_CONTROLS,
  { detector: 'fixed', value: 1200, jitter: 700, loss: 18, pause: 0, cut: 0, crash: 9000 },
  { detector: 'phi', value: 3.4, jitter: 300, loss: 8, pause: 3500, cut: 0, crash: 25_000 },
  { detector: 'chen', value: 900, jitter: 0, loss: 0, pause: 0, cut: 5000, crash: Number.NaN },
  { detector: 'phi', value: 12, jitter: 1200, loss: 40, pause: 6000, cut: 8000, crash: 4000 },
  { detector: 'fixed', value: 3350, jitter: 50, loss: 2, pause: 250, cut: 1500, crash: 16_300 },
];

test.each(states)(
  'the playground shows what its command finds: $detector $value, loss $loss',
  async (state) => {
    const cwd = createTestFolder();
    writeFileSync(join(cwd, 'playground.yaml'), playgroundScenarioToYaml(buildPlaygroundScenario(state)));
    const { stderr } = await flatline(
      splitShellArguments(buildPlaygroundCommand(state).replace('npx flatline ', '')),
      { cwd },
    );
    const path = join(cwd, '.flatline/latest/result.json');
    const [row] = (JSON.parse(readFileSync(path, 'utf8')) as Result).scenarios[0]!.rows;
    const { metrics, trials } = row!;
    const outcomes = [...trials!.outcomes.join('')];
    const noticed = trials!.detection.flat().filter((_, i) => outcomes[i] === 'd') as number[];

    const { verdict } = buildScoredTimelineData(
      await simulateFullPlaygroundScenario(state),
      state,
      PLAYGROUND_TIMELINE_WINDOW,
    );
    expect(verdict.falsePositives.length, stderr).toBe(metrics['false_positives']!.value);
    expect(verdict.crashes.length).toBe(outcomes.length);
    expect(verdict.unnoticed).toBe(outcomes.length - noticed.length);
    expect(verdict.slowest).toBeCloseTo(Math.max(...noticed), 3);
    const typical = metrics['detection_time_p50']!.value;
    if (typical === null) expect(verdict.typical).toBeNull();
    else expect(verdict.typical).toBeCloseTo(typical, 3);
  },
);
