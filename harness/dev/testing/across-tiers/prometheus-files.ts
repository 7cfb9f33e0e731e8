/** What the tests of the files in docker/watch/ share. */
import { join } from 'node:path';
import { packageRoot } from '../../../base/util/host.ts';

export const NEEDS_PROMETHEUS = 'needs Prometheus, or a Debian that can download it';
export const WATCH_FILES_FOLDER = join(packageRoot(), 'docker', 'watch');
