/** States what the figures of a model assume, for the commands that print them. */
import { formatDuration } from '../../../base/util/format-time.ts';
import { listOtherConditions, type SettingValues, type System } from './define.ts';
import { type ModelFigures, predictFigures } from './figures.ts';
import { splitSizedName } from './sized.ts';
import { formatToleratedRoundTrip } from './tolerated-round-trip.ts';

export type FiguresFormatter = (system: System) => string;

export function formatModelFigures(figures: ModelFigures): string {
  const { toleratedPause, meanDetection, worstDetection, toleratedRoundTrip } = figures;
  const detection = `mean detection ${formatDuration(meanDetection)}, worst ${formatDuration(worstDetection)}`;
  const bound = figures.atMost ? 'at least ' : '';
  const roundTrip = `tolerated round trip ${bound}${formatToleratedRoundTrip(toleratedRoundTrip)}`;
  return `tolerated pause ${bound}${formatDuration(toleratedPause)}, ${detection}, ${roundTrip}`;
}

/** Returns the size and the state that a model assumes, as in `with 5 nodes` or `if the client is idle`. */
export function listAssumptions({ defaultNodes, conditions }: System): string[] {
  return [
    ...(defaultNodes === undefined ? [] : [`with ${defaultNodes} nodes`]),
    ...(conditions ? [`if ${conditions.assumed}`] : []),
  ];
}

/**
 * Returns sentences that state a model's assumptions, and its figures in each other state.
 * @param formatFigures words the figures of the model in another state, as the report words its main figures
 */
export function describeAssumptions(
  name: string,
  system: System,
  values: SettingValues,
  formatFigures: FiguresFormatter = (other) => formatModelFigures(predictFigures(other, values)),
): string[] {
  const assumptions = listAssumptions(system);
  if (assumptions.length === 0) return [];
  const canResize = system.defaultNodes !== undefined && !splitSizedName(name);
  const otherSize = canResize ? ` For another size, write ${system.writtenPath ?? name}:N-nodes.` : '';
  return [
    `These figures hold ${assumptions.join(', ')}.${otherSize}`,
    ...listOtherConditions(system).map(({ when, system: other }) => `If ${when}: ${formatFigures(other)}.`),
  ];
}
