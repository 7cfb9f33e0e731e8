/** Checks the other commands that write files on a full or read-only disk. */
import { describe } from 'vitest';
import { defineDiskMishapTests } from '../../dev/testing/disk-mishaps.ts';

describe.each([
  'merge .flatline/runs/mine -o disk/out',
  'report mine -o disk/out',
  'compare mine mine -o disk/out',
  'compare OUTAGE OUTAGE -o disk/out',
  'tune a.fltrace -d fixed:timeout=200ms|400ms --points 2 -o disk/out',
  'trace import a.csv -o disk/out.fltrace',
  'trace export a.fltrace --to csv -o disk/out',
  'trace export a.fltrace --to npy -o disk/out',
  'trace export a.fltrace --to parquet -o disk/out',
  'init --no-install -o disk/out',
])('%s', defineDiskMishapTests);
