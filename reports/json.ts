import { OVERHEAD_JSON_FILE, OVERHEAD_SCHEMA } from '../harness/base/measured.ts';
import type { Result } from '../harness/base/result.ts';
import { formatReadableJson } from '../harness/base/util/readable-json.ts';
import { defineReporter } from './define.ts';

/** Writes the complete result as JSON. `flatline report` can regenerate every other report from this file. */
export default defineReporter({
  description:
    'result.json: all results, with a versioned schema; overhead.json: CPU time and memory of detectors',
  render: ({ result, files, measured }) => {
    const resultFile = { [files.json]: `${formatReadableJson(result)}\n` };
    if (!measured) return resultFile;
    // Only runs measure overhead, so the result must be that of a run.
    const { id, flatline } = result as Result;
    const overhead = { schema: OVERHEAD_SCHEMA, run: id, flatline, detectors: measured.detectors };
    return { ...resultFile, [OVERHEAD_JSON_FILE]: `${formatReadableJson(overhead)}\n` };
  },
});
