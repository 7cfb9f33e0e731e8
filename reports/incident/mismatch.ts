/**
 * Warns if `flatline explain`, which replays the trace, counts different false positives or missed crashes
 * than the run did.
 */
import { pluralize, wrapText } from '../../harness/base/util/text.ts';
import type { Explanation } from '../../harness/judge/explain/explain.ts';

const WIDTH = 80;

type Mismatch = NonNullable<Explanation['mismatches']>[number];

export function renderReplayMismatchWarning({ mismatches = [], flatline }: Explanation): string[] {
  if (mismatches.length === 0) return [];
  const causes = new Set(mismatches.map((mismatch) => describeLikelyCause(mismatch, flatline)));
  const sentences = [
    'WARNING  this replay differs from the run.',
    ...mismatches.map(describeCounts),
    ...causes,
    'The explanation below describes the replay. Repeat the run to make the two agree.',
  ];
  return [...wrapText(sentences.join(' '), WIDTH), ''];
}

function describeCounts({ scenario, label, stored, replayed }: Mismatch): string {
  const [inRun, inReplay] =
    stored.falsePositives === replayed.falsePositives
      ? [`missed ${stored.missedCrashes} of the crashes`, `misses ${replayed.missedCrashes}`]
      : [`had ${pluralize(stored.falsePositives, 'false positive')}`, `has ${replayed.falsePositives}`];
  return `In ${scenario}, ${label} ${inRun} in the run, and ${inReplay} in the replay.`;
}

function describeLikelyCause({ file, flatline }: Mismatch, currentVersion: string): string {
  if (flatline !== currentVersion) {
    const orFile = file === undefined ? '' : `, or ${file} has changed since`;
    return `The run was scored by flatline ${flatline}, which may count differently${orFile}.`;
  }
  return file === undefined
    ? 'The trace may not contain the same trials as the result.'
    : `${file} has probably changed since the run, and explain uses the current file.`;
}
