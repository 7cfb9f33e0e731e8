/** Loads a detector for searches on a recording. */

import type { DetectorDefinition } from '../../../base/detector.ts';
import { importSeparateInstance } from '../../../base/util/modules.ts';
import { loadDetector } from '../../../candidates/loading/load.ts';
import type * as closeCalls from '../../scoring/margins/close-calls.ts';
import { type DetectorParams, ParamRanges, type SearchSubject } from '../../scoring/margins/ranges.ts';
import type { TuningRecording } from '../../scoring/margins/recording.ts';
import type { DecisiveGaps } from './excerpts.ts';
import type { SearchProgress } from './progress.ts';
import { SettingReplayer } from './replayer.ts';

/** A detector that is ready for searches on one recording. */
export interface SearchSpace {
  readonly subject: SearchSubject;
  readonly definition: DetectorDefinition;
  readonly ranges: ParamRanges;
  readonly replayer: SettingReplayer;
  readonly stop: AbortSignal | undefined;
  /** Set if settings are screened on excerpts. */
  readonly gaps?: DecisiveGaps;
  readonly progress?: Pick<SearchProgress, 'begin' | 'countShape'> | undefined;
  /** Set if a threshold limits `tolerated_pause`. A larger margin never makes it false. */
  readonly toleratesPause?: ((params: DetectorParams) => boolean) | undefined;
  /** A further condition on the settings that a search may return. */
  readonly isAllowed?: ((params: DetectorParams) => boolean) | undefined;
}

export async function openSearchSpace(
  subject: SearchSubject,
  recording: TuningRecording,
  stop?: AbortSignal,
): Promise<SearchSpace> {
  const definition = await loadDetector(subject);
  const { CloseCallFinder } = await importSeparateInstance<typeof closeCalls>(
    '../../scoring/margins/close-calls',
    import.meta.url,
    subject.file ?? subject.detector,
  );
  return {
    subject,
    definition,
    ranges: new ParamRanges(definition, subject, recording.interval),
    replayer: new SettingReplayer(definition, recording, CloseCallFinder),
    stop,
  };
}

export function moveToRecording(space: SearchSpace, recording: TuningRecording): SearchSpace {
  return { ...space, replayer: space.replayer.withRecording(recording) };
}
