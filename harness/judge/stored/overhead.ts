/** Reads the CPU time and memory that a run measured. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as z from 'zod';
import { type MeasuredOverhead, OVERHEAD_JSON_FILE, OVERHEAD_SCHEMA } from '../../base/measured.ts';
import type { Result } from '../../base/result.ts';
import { getErrorMessage } from '../../base/util/errors.ts';

const estimate = z.object({ value: z.number().nullable() });
export const detectorOverheadSchema: z.ZodType = z.object({
  label: z.string(),
  cpuPerHeartbeat: estimate.optional(),
  cpuReference: z.number().positive().optional(),
  memoryPerPeer: estimate.optional(),
  notMeasured: z.string().optional(),
});
const storedSchema = z.object({ detectors: z.array(detectorOverheadSchema) });

/**
 * Reads the detectors' CPU time and memory from a run's directory. Returns undefined if the directory has no
 * measurements of this run.
 * @param warn Called if the file cannot be read. That is not an error, because the result is complete without
 * the file.
 */
export function readStoredOverhead(
  { id }: Pick<Result, 'id'>,
  folder: string,
  warn: (problem: { readonly message: string; readonly where: string }) => void = () => undefined,
): MeasuredOverhead | undefined {
  const where = join(folder, OVERHEAD_JSON_FILE);
  try {
    const stored = Object(JSON.parse(readFileSync(where, 'utf8')));
    // The file may be a user's own file with the same name, or belong to another run.
    if (stored.schema !== OVERHEAD_SCHEMA || stored.run !== id) return undefined;
    if (!storedSchema.safeParse(stored).success) throw new Error('`detectors` is invalid');
    return { detectors: stored.detectors };
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    const message = `cannot read detector CPU time and memory, so reports omit them: ${getErrorMessage(error)}`;
    warn({ message, where });
    return undefined;
  }
}
