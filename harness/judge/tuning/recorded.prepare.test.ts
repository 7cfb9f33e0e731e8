import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import {
  createTestFolder,
  selectProjectScenariosAndTraces,
  writeTestConfigFile,
} from '../../dev/testing/projects.ts';
import { generateSmallLossyTrace, writeTestTrace } from '../../dev/testing/traces.ts';

const wan = { name: 'wan', traces: ['office.fltrace'], detectors: ['fixed:timeout=500ms|2s'] };

/** Creates a directory with traces and a config file. */
function folderWith(project: object, more: object = {}): string {
  const folder = createTestFolder();
  writeTestTrace(join(folder, 'office.fltrace'), generateSmallLossyTrace(300));
  writeTestTrace(join(folder, 'off.fltrace'), generateSmallLossyTrace(300, 7, { clocksOff: true }));
  const bytes = readFileSync(join(folder, 'office.fltrace'));
  bytes[bytes.length - 1]! ^= 1;
  writeFileSync(join(folder, 'damaged.fltrace.part'), bytes);
  writeTestConfigFile(folder, { projects: [{ ...wan, ...project }], ...more });
  return folder;
}

describe('flags', () => {
  test('for the seed, trials and cluster do not affect traces, but others do', async () => {
    const folder = folderWith({});
    const [plain] = (await selectProjectScenariosAndTraces(folder)).traces;
    const flags = { seed: 3, trials: 2, repeatEach: 2, observedTime: 1000 };
    expect((await selectProjectScenariosAndTraces(folder, { flags })).traces).toEqual([plain]);
    const { traces } = await selectProjectScenariosAndTraces(folder, {
      wanted: { grep: /wan › off/ },
      flags: { jobs: 3 },
    });
    expect(traces).toEqual([{ ...plain, jobs: 3 }]);
    expect((await selectProjectScenariosAndTraces(folder, { wanted: { cluster: 'live' } })).traces).toEqual([
      plain,
    ]);
    await expect(selectProjectScenariosAndTraces(folder, { wanted: { named: ['ofice'] } })).rejects.toThrow(
      /did you mean "office"/,
    );
  });
});

const IN_TRACES = expect.stringMatching(/^flatline\.config\.ts, projects\[0\]\.traces\[0\]$/);

test.each([
  [{ traces: ['nowhere.fltrace'] }, {}, expect.objectContaining({ code: 'unknown-name' })],
  [{ traces: ['none/*.fltrace'] }, {}, expect.objectContaining({ code: 'file-not-found', where: IN_TRACES })],
  [{ traces: ['damaged.fltrace.part'] }, {}, /damaged\.fltrace\.part: .* wrong checksum/],
  [{ traces: ['.'] }, {}, expect.objectContaining({ where: IN_TRACES })],
  [{ traces: ['off.fltrace'] }, {}, /this trial had clock faults/],
  [{ seed: 3 }, {}, /projects\[0\]\.seed: /],
  [{ suite: 'demo' }, {}, /projects\[0\]\.suite: /],
  [{ cluster: 'simulated' }, {}, /projects\[0\]\.cluster: /],
  [
    { detectors: ['phi:treshold=3'] },
    {},
    expect.objectContaining({
      where: expect.stringMatching(/^flatline\.config\.ts, projects\[0\]\.detectors$/),
    }),
  ],
  [{ thresholds: { missed: '<= 0' } }, {}, /thresholds\.missed: not supported for traces/],
  [{ thresholds: { already_suspected: '< 1%' } }, {}, /use query_accuracy instead/],
  [{ thresholds: { retrust_time: 'p(50) < 1s' } }, {}, /does not record partitions/],
  [{ thresholds: { 'false_positives{detector:fixed, cause: stall}': '<= 1' } }, {}, /the cause of a gap/],
  [{ thresholds: { 'false_positive_rate{phase:quiet}': '< 1/h' } }, {}, /a trace has no phases/],
  [{ thresholds: { detection_tim: 'p(50) < 1s' } }, {}, /did you mean "detection_time"/],
  [
    {},
    { thresholds: { undetected: '<= 0' } },
    /^flatline\.config\.ts, thresholds\.undetected: not supported for traces/,
  ],
])('rejects %j before the run starts', async (project, more, says) => {
  await expect(selectProjectScenariosAndTraces(folderWith(project, more))).rejects.toThrow(says);
});
