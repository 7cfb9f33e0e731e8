/** The detection times and the overhead of a connection system in one scenario. */
import type { TruthSpan } from '../../harness/base/result/timeline.ts';
import type { ScenarioResult } from '../../harness/base/result.ts';
import { formatDurationAbbreviated } from '../../harness/base/util/format-time.ts';
import { groupScenarios } from '../../harness/judge/scoring/summary.ts';
import type { ReportBlock } from '../model.ts';
import { buildSystemOverheadTable } from './system-overhead.ts';

/** Returns no blocks for an invalid scenario, whose measurements say nothing about the system. */
export function buildConnectionMeasurementBlocks(scenario: ScenarioResult): ReportBlock[] {
  if (scenario.invalid.length > 0) return [];
  const configurations = groupScenarios([scenario]).flatMap((group) => group.configurations);
  return [...buildDetectionBlocks(scenario), ...buildSystemOverheadTable(configurations)];
}

/** States how long each watcher took to detect the first fault that it had to detect. */
function buildDetectionBlocks(scenario: ScenarioResult): ReportBlock[] {
  const { links, nodes = 2, trialCount } = scenario;
  const times = links.flatMap(({ from: peer, to: watcher, truth, suspected }) => {
    const fault = truth.find((span) => shouldBeDetected(span, scenario));
    if (!fault) return [];
    const suspicion = suspected[0]?.spans.find(([from]) => fault.from <= from && from < fault.until);
    if (!suspicion) return [];
    const name = nodes > 2 && watcher === 'server' ? `server (of ${peer})` : watcher;
    return `${name} ${formatDurationAbbreviated(suspicion[0] - fault.from)}`;
  });
  if (times.length === 0) return [];
  const label = trialCount.planned > 1 ? 'detection time in trial 1' : 'detection time';
  return [{ kind: 'facts', facts: [[label, times.join(', ')]] }];
}

function shouldBeDetected({ state, from }: TruthSpan, { truth }: ScenarioResult): boolean {
  if (state === 'cut') return truth.partitioned === 'suspect';
  if (state === 'stalled') return truth.paused === 'suspect';
  return state === 'down' && from > 0;
}
