/**
 * The entry point of the thread that judges live connection scenarios. On the main thread, that work would delay
 * the faults of the trials that are still running.
 */
import type { ScenarioManifest } from '../trace/run-folder.ts';
import { type JudgedScenario, judgeEndedScenario } from './ended-scenario.ts';
import { FailureInquiry } from './failures/inquiry.ts';
import { loadRecordedScenarios } from './recover.ts';
import type { RunRequest } from './request.ts';
import { omitSkippedRows } from './skipped-rows.ts';

export interface VerdictTask {
  /** The run's directory. */
  readonly folder: string;
  readonly scenario: ScenarioManifest;
  readonly options: Pick<RunRequest, 'knownFailures' | 'inconclusive' | 'out'>;
}

export default async function judgeRecordedScenario({
  folder,
  scenario,
  options,
}: VerdictTask): Promise<JudgedScenario | undefined> {
  const [recorded] = loadRecordedScenarios(folder, [scenario]);
  if (!recorded) return undefined;
  const planned = omitSkippedRows(recorded, scenario.skippedRows ?? []);
  const inquiry = FailureInquiry.forRecorded([planned], options, folder);
  try {
    return await judgeEndedScenario(planned, options.knownFailures, {
      folder,
      scoreCache: new Map(),
      inquiry,
    });
  } finally {
    await inquiry.close();
  }
}
