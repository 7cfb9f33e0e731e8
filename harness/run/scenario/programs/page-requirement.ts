/** Keeps the scenarios that hide, freeze or disconnect a page from subjects that are no pages. */
import type { PatternConfiguration } from '../../../base/model/candidate.ts';
import type { ScenarioBody } from '../../../base/model/scenario.ts';
import { isPageSystem } from '../../../base/subject.ts';
import { NeedsPageError } from '../inapplicable.ts';
import type { ScenarioLoadRequest } from '../overrides.ts';

export const PAGE_FAULT_NAMES: readonly string[] = ['hide', 'freeze', 'offline'];

function hasPageFaults({ background, phases, chaos }: ScenarioBody): boolean {
  if (chaos?.aim === 'event') return true;
  return [...background, ...phases.flatMap(({ faults }) => faults)].some(({ fault }) =>
    PAGE_FAULT_NAMES.includes(fault),
  );
}

/** If only some subjects are pages, planning refuses the faults, and the run lists the scenario as skipped. */
export function rejectIfNoPage(
  { parsed: { body, source } }: ScenarioLoadRequest,
  patterns: readonly PatternConfiguration[] = [],
): void {
  if (!hasPageFaults(body) || patterns.some(isPageSystem)) return;
  const reason = 'needs a client that runs in a page';
  const fix = "use --system with a file that has `export const environment = 'browser'`";
  throw new NeedsPageError(
    { code: 'unsupported', message: `${source.name} ${reason}`, where: source.file, fix },
    `${reason}: \`export const environment = 'browser'\``,
  );
}
