/** Adds the fields that the findings of 0.1 to 0.5 lack. What a finding concluded stays as it was. */
import type { Finding, LiveRepeatFigures } from '../../../base/result/findings.ts';
import type { Row } from '../../../base/result/row.ts';
import type { ScenarioResult } from '../../../base/result.ts';
import { poolFigures } from '../../scoring/totals/figures.ts';

/** The only budget of 0.3, in false positives per link-hour. */
const FIRST_BUDGET_PER_HOUR = 1;

export function completeFinding(finding: Finding, scenarios: readonly ScenarioResult[]): Finding {
  if (finding.kind === 'writes failed') return completeWrites(finding, scenarios);
  if (finding.kind === 'repeated live') return completeLiveRepeat(finding, scenarios);
  if (finding.kind === 'too short to choose') return { ...finding, candidates: finding.candidates ?? [] };
  // Only the findings that name the best configuration count the blind ones.
  if (!('blind' in finding)) return finding;
  return {
    ...finding,
    candidates: finding.candidates ?? [finding.candidate],
    suspectedWhileCut: finding.suspectedWhileCut ?? 0,
  };
}

function completeWrites(
  finding: Extract<Finding, { kind: 'writes failed' }>,
  scenarios: readonly ScenarioResult[],
): Finding {
  const named = scenarios.filter(({ title }) => title === (finding.scenario ?? title));
  const systems = finding.systems.map((system) => ({
    ...system,
    after: system.after ?? [],
    acknowledged: system.acknowledged ?? listRows(named, system.candidate)[0]?.metrics['writes_lost']?.n ?? 0,
  }));
  return { ...finding, systems };
}

/** 0.3 stored only the counts of a live repeat, and did not test them against the simulation. */
function completeLiveRepeat(
  finding: Extract<Finding, { kind: 'repeated live' }>,
  scenarios: readonly ScenarioResult[],
): Finding {
  if (finding.budget !== undefined) return finding;
  const live = scenarios.filter(({ repeats, invalid }) => repeats !== undefined && invalid.length === 0);
  const simulated = scenarios.filter(
    ({ repeats, name }) => repeats === undefined && live.some((repeat) => repeat.name === name),
  );
  const settings = finding.settings.map((setting) => ({
    ...setting,
    simulated: addExposure(setting.simulated, listRows(simulated, setting.candidate)),
    live: addExposure(setting.live, listRows(live, setting.candidate)),
    agreement: 'no interval' as const,
  }));
  return { ...finding, budget: FIRST_BUDGET_PER_HOUR, settings };
}

function addExposure(counts: LiveRepeatFigures, rows: readonly Row[]): LiveRepeatFigures {
  const { perHour, observedTime, crashes } = poolFigures(rows);
  return { ...counts, perHour, observedTime, crashes };
}

function listRows(scenarios: readonly ScenarioResult[], label: string): Row[] {
  return scenarios.flatMap(({ rows }) => rows.filter((row) => row.label === label));
}
