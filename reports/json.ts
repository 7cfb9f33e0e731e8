import { OVERHEAD_JSON, OVERHEAD_SCHEMA } from '../harness/base/measured.ts';
import type { Result } from '../harness/base/result.ts';
import { readableJson } from '../harness/base/util/readable-json.ts';
import { defineReporter } from './define.ts';

/** The result itself. `flatline report` makes every other report from it. */
export default defineReporter({
  description:
    'result.json: all results, with a versioned schema; overhead.json: CPU time and memory of detectors',
  render: ({ result, files, measured }) => {
    const written = { [files.json]: `${readableJson(result)}\n` };
    if (!measured) return written;
    // only runs have measurements
    const { id, flatline } = result as Result;
    const overhead = { schema: OVERHEAD_SCHEMA, run: id, flatline, detectors: measured.detectors };
    return { ...written, [OVERHEAD_JSON]: `${readableJson(overhead)}\n` };
  },
});
