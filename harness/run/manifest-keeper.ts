/** Keeps the manifest of a running run up to date on disk, so that a killed run can still be scored. */

import type { PlannedScenario } from '../base/model/planned-scenario.ts';
import { getReportedOrigin } from '../base/model/scenario-identity.ts';
import type { TrialPlan } from '../base/model/trial-plan.ts';
import type { SkippedScenario } from '../base/result.ts';
import {
  addSkippedScenario,
  createManifest,
  type RunFolder,
  type RunManifest,
  toSkippedScenario,
  writeManifest,
} from '../trace/run-folder.ts';
import { removeScenarioTrace } from '../trace/run-traces.ts';
import type { RunRequest } from './request.ts';
import { addSkippedRow, findSkippedRows, omitSkippedRows } from './skipped-rows.ts';

export class ManifestKeeper {
  readonly #folder: string;
  #manifest: RunManifest;

  constructor({ id, folder }: RunFolder, startedAt: Date, request: RunRequest) {
    this.#folder = folder;
    this.#manifest = createManifest(id, startedAt, request);
    writeManifest(folder, this.#manifest);
  }

  get current(): RunManifest {
    return this.#manifest;
  }

  /** @param plan limits the skip to the system of this trial */
  addSkip(scenario: PlannedScenario, reason: string, plan: TrialPlan | undefined): void {
    const row =
      plan && scenario.candidates.find(({ pattern }) => pattern?.label === plan.pattern?.label)?.label;
    this.#save(
      row === undefined
        ? addSkippedScenario(this.#manifest, scenario, reason)
        : addSkippedRow(this.#manifest, scenario, { row, reason }),
    );
  }

  /** Marks scenarios as not run, and drops what their trials have recorded or found out. */
  addNotRun(scenarios: readonly PlannedScenario[], reason: string, lastFailed: readonly string[] = []): void {
    const notRun = scenarios.map(
      (scenario): SkippedScenario => ({
        ...toSkippedScenario(scenario, reason),
        notRun: { origin: getReportedOrigin(scenario), failedBefore: lastFailed.includes(scenario.id) },
      }),
    );
    if (notRun.length === 0) return;
    const skipped = this.#manifest.skipped?.filter(({ id }) => !notRun.some((other) => other.id === id));
    this.#save({ ...this.#manifest, skipped: [...(skipped ?? []), ...notRun] });
    for (const { id } of notRun) removeScenarioTrace(this.#folder, id);
  }

  /** Takes the scenarios as they ran, and keeps which systems have skipped them. */
  replacePlans(request: RunRequest): void {
    const { id, startedAt, scenarios: earlier } = this.#manifest;
    const { scenarios } = createManifest(id, new Date(startedAt), request);
    this.#save({
      ...this.#manifest,
      scenarios: scenarios.map((scenario, i) => {
        const skippedRows = earlier[i]?.skippedRows;
        return { ...earlier[i], ...scenario, ...(skippedRows && { skippedRows }) };
      }),
    });
  }

  findSkip({ id }: PlannedScenario): SkippedScenario | undefined {
    return this.#manifest.skipped?.find((skipped) => skipped.id === id);
  }

  /** Returns the scenario without the systems that have skipped it, or undefined if it is skipped as a whole. */
  omitSkipped(planned: PlannedScenario): PlannedScenario | undefined {
    if (this.findSkip(planned)) return undefined;
    return omitSkippedRows(planned, findSkippedRows(this.#manifest.scenarios, planned.id));
  }

  #save(manifest: RunManifest): void {
    this.#manifest = manifest;
    writeManifest(this.#folder, manifest);
  }
}
