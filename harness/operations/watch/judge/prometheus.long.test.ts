/** Checks the files in docker/watch/ with promtool. */
import { execa } from 'execa';
import { test } from 'vitest';
import { NEEDS_PROMETHEUS, WATCH_FILES_FOLDER } from '../../../dev/testing/across-tiers/prometheus-files.ts';
import { findPrometheusBinaries } from '../../../dev/testing/prometheus.ts';

const programs = await findPrometheusBinaries();

test.for([
  'check rules flatline.rules.yml',
  'test rules flatline.rules.test.yml',
  'check config prometheus.yml',
])('promtool %s', async (args, { skip }) => {
  if (!programs) skip(NEEDS_PROMETHEUS);
  else await execa(programs.promtool, args.split(' '), { cwd: WATCH_FILES_FOLDER });
});
