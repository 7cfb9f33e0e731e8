/** The detector that models a system: its parameters as texts, as numbers, and for other heartbeat intervals, and the silence that it allows. */
import { detectors } from '../../../../detectors/index.ts';
import { wrappers } from '../../../../detectors/wrappers/index.ts';
import { type DetectorDefinition, wrappable } from '../../../base/detector.ts';
import type { Ms } from '../../../base/model.ts';
import { formatDurationExactInMs } from '../../../base/util/format-time.ts';
import { asWritten, durationsOf } from '../../../base/util/params.ts';
import { parseDuration } from '../../../base/util/units.ts';
import { defaultsOf, type ModelledDetector, type System, type Values } from './define.ts';

export function definitionOf({ use }: ModelledDetector): DetectorDefinition {
  return wrappable(detectors[use]!, wrappers);
}

/** As in scenarios, where durations have a unit. */
export function writtenParams(model: ModelledDetector): Record<string, unknown> {
  return asWritten(definitionOf(model).params, model.with);
}

/** As the detector takes them. */
export function parsedParams(model: ModelledDetector): Record<string, unknown> {
  return definitionOf(model).params.parse(writtenParams(model)) as Record<string, unknown>;
}

/** Whether the detector takes these parameters. */
export function isPossible(model: ModelledDetector): boolean {
  return definitionOf(model).params.safeParse(writtenParams(model)).success;
}

/** How long a system can wait before it looks at its deadlines again. */
export function checkPeriodOf(model: ModelledDetector): Ms {
  return (parsedParams(model)['check'] as Ms | undefined) ?? 0;
}

/** The same detector for heartbeats that come `factor` times as far apart: all durations are multiplied. */
export function scaledParams(model: ModelledDetector, factor: number): Record<string, unknown> {
  const durations = durationsOf(definitionOf(model).params);
  return Object.fromEntries(
    Object.entries(model.with).map(([name, value]) => {
      if (typeof value === 'string') return [name, scaledText(value, factor)];
      // how long answers take has nothing to do with how often they come
      return [
        name,
        durations.has(name)
          ? formatDurationExactInMs(name === 'answerTimeout' ? value : value * factor)
          : value,
      ];
    }),
  );
}

/** Systems of users may write durations as texts, such as `2s` or `drop-above:2s`. */
function scaledText(text: string, factor: number): string {
  return text
    .split(':')
    .map((part) => {
      const ms = parseDuration(part);
      return ms === undefined ? part : formatDurationExactInMs(ms * factor);
    })
    .join(':');
}

/** No system remembers more heartbeats than this. */
export const REMEMBERED = 1000;

/** The longest silence until the system suspects a peer whose heartbeats were regular. */
export function toleratedSilence(system: System, values: Values = defaultsOf(system)): Ms {
  const model = system.model(values);
  // a check can come just before the deadline, and the next one is a whole period later
  return toleratedBy(model) + checkPeriodOf(model);
}

/** The same if a check comes at once. */
export function toleratedBy(model: ModelledDetector & { readonly interval: Ms }): Ms {
  const { interval } = model;
  const { check: _, ...params } = parsedParams(model);
  const detector = definitionOf(model).create(params, { interval });
  let longest = 0;
  for (let seq = 0; seq < REMEMBERED + 20; seq++) {
    const at = seq * interval;
    const silence = detector.heartbeat(at, seq, at) - at;
    if (seq > REMEMBERED) longest = Math.max(longest, silence);
  }
  return longest;
}
