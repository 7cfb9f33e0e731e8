/** Keep or change, after a run: may a setting in use stay, or is one that the run would choose clearly better? */
import type { Ms } from '../../base/model.ts';
import { answerOf } from '../scoring/answer.ts';
import { type Group, passesChecks, type Setting } from '../scoring/summary.ts';
import { type Advice, decide, type Option, RUN } from './decision.ts';

/** Names no other settings than the headline does. */
export function decideAfterRun(today: Setting, group: Group): Advice<Option<Setting>> {
  const answer = answerOf(group);
  const named = answer && 'typical' in answer ? answer.candidates : [];
  const isNamed = named.includes(today.label);
  const isJudged = today.flaw !== undefined || passesChecks(today) !== undefined;
  const optionOf = (setting: Setting): Option<Setting> => judged(setting, today, isJudged);
  return decide({
    today: [optionOf(today)],
    changes: isNamed ? [] : group.settings.filter(({ label }) => named.includes(label)).map(optionOf),
    limitsTime: false,
    limitsMistakes: true,
    length: today.observedTime,
    enough: RUN,
  });
}

function judged(setting: Setting, today: Setting, isJudged: boolean): Option<Setting> {
  const { flaw, detector, falsePositives, unnoticed, rows } = setting;
  const verdict = flaw ? 'fail' : passesChecks(setting) === false ? 'inconclusive' : 'pass';
  const wrong = rows.map(({ row: { figures } }) => figures.falsePositives + figures.unnoticed);
  const known = (time: Ms | null): Ms => time ?? Number.POSITIVE_INFINITY;
  return {
    setting,
    ...(isJudged && { verdict }),
    isMet: verdict !== 'fail',
    more: 2,
    typical: known(setting.typical),
    slowest: unnoticed > 0 ? Number.POSITIVE_INFINITY : known(setting.slowest),
    falsePositives,
    rate: setting.perHour,
    wrong,
    wrongIfLonger: wrong,
    changed: setting === today ? 0 : detector === today.detector ? 1 : 2,
    distance: 0,
  };
}
