/**
 * Shortens the labels of configurations for headlines and charts, as from `fixed timeout=1s` to `fixed 1s`.
 */

import type { Row } from '../../../base/result/row.ts';
import { splitLabelIntoNameAndParams } from '../../../candidates/loading/label.ts';
import { SYSTEM_MODEL_PREFIX } from '../../../candidates/loading/lineups.ts';

type LabelParts = ReturnType<typeof splitLabelIntoNameAndParams>;

/** Returns a short, unique name for each row. The model of a real system is named after that system. */
export function abbreviateLabels(rows: readonly Row[]): string[] {
  const labels = rows.map((row) => splitLabelIntoNameAndParams(row));
  const shortNames = rows.map((row, i) => abbreviateLabel(row, labels[i]!, labels));
  const names = shortNames.map((name, i) =>
    shortNames.indexOf(name) === shortNames.lastIndexOf(name) ? name : rows[i]!.label,
  );
  return rows.map(({ modelOf }, i) => {
    const systemIndex = modelOf === undefined ? -1 : rows.findIndex(({ label }) => label === modelOf);
    return systemIndex < 0 ? names[i]! : `model of ${names[systemIndex]!}`;
  });
}

/**
 * Shortens a configuration's label by dropping the parameters that all configurations of its subject share.
 * If only a timeout remains, its value is enough: `fixed timeout=1s` becomes `fixed 1s`. Any other parameter
 * keeps its name, as in `chen alpha=2s`.
 */
function abbreviateLabel(row: Row, label: LabelParts, labels: readonly LabelParts[]): string {
  // The settings of a system depend on each other, so a part of them is not safe to deploy.
  if (row.label.startsWith(SYSTEM_MODEL_PREFIX)) return row.label;
  const { name, params } = label;
  const siblings = labels.filter((other) => other.name === name);
  const distinguishing =
    siblings.length === 1 && params.length === 1
      ? params
      : params.filter((param) => !siblings.every((sibling) => sibling.params.includes(param)));
  // A value without its parameter name is clear only if all configurations of the subject set the same
  // parameters. Protocols always keep the name.
  const isProtocol = Object.keys(row.traffic ?? {}).length > 0 && row.modelOf === undefined;
  const canDropKey =
    distinguishing.length === 1 &&
    !isProtocol &&
    distinguishing[0]!.startsWith('timeout=') &&
    siblings.every((sibling) => joinParameterKeys(sibling) === joinParameterKeys(label));
  const shown = canDropKey ? [distinguishing[0]!.replace(/^[^=]*=/, '')] : distinguishing;
  return [name, ...shown].join(' ');
}

function joinParameterKeys({ params }: LabelParts): string {
  return params.map((param) => param.replace(/=.*$/s, '')).join();
}
