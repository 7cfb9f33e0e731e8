/** The planted bugs that `broken-subjects.long.test.ts` leaves out. */
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import config from '../../dev/testdata/strict-project/flatline.config.ts';
import { DISTRUSTFUL, defineBrokenSubjectTests, SUBJECT_KINDS } from '../../dev/testing/broken-subjects.ts';
import {
  buildBuggySubjectSpec,
  createStrictProject,
  listFailedCheckMetrics,
} from '../../dev/testing/subjects/project.ts';
import { run } from '../../index.ts';

describe.each(SUBJECT_KINDS)('a %s', (kind) => defineBrokenSubjectTests(kind, 'nightly'));

test('run() fails a broken detector and passes its healthy twin', async (context) => {
  const cwd = createStrictProject(context);
  const { thresholds, observe } = config.projects![0]!;
  const runWith = (bug: string): ReturnType<typeof run> =>
    run({
      scenario: join(cwd, 'scenarios/first.yaml'),
      detectors: [buildBuggySubjectSpec('detector', bug)],
      simulate: observe,
      thresholds,
    });
  const broken = await runWith('grudge-after-partition');
  expect(broken.passed).toBe(false);
  expect(listFailedCheckMetrics(broken.json)).toEqual(DISTRUSTFUL);
  expect(broken.failures).toEqual([
    expect.stringMatching(/false_positive_rate < 60\/h.*never ended/s),
    expect.stringContaining('query_accuracy > 99%'),
  ]);
  const healthy = await runWith('none');
  expect([healthy.passed, healthy.failures]).toEqual([true, []]);
});
