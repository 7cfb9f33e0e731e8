/** What happened in the longest outage that `flatline outage` has measured, line by line. */
import type { Ms } from '../harness/base/model.ts';
import type { OutageResult, StopwatchRecording } from '../harness/judge/scoring/index.ts';
import { seconds } from './text.ts';

export function outageStory(recording: StopwatchRecording, { settings }: OutageResult): string {
  const results = settings.flatMap(({ tries }) => tries);
  const [longest] = results.toSorted((a, b) => b.failed - a.failed);
  if (!longest) return 'Nothing was measured.';
  // results stand in the order of their settings
  const own = settings.flatMap((_, i) => recording.tries.filter(({ setting }) => setting === i));
  const { struck, broken, healed, end } = own[results.indexOf(longest)]!;
  const { name, tries } = settings.find((setting) => setting.tries.includes(longest))!;
  const zero = struck + longest.began;
  const { unrecovered } = longest;
  const events: (readonly [at: Ms, what: string])[] = [
    [-longest.began, `--break: ${recording.commands['break']![0]}`],
    [broken - zero, '--break has ended'],
    ...longest.gaps.flatMap(({ from, until }, i) => [
      [from, 'nobody could write any more'] as const,
      ...(unrecovered && until >= unrecovered.after && i === longest.gaps.length - 1
        ? []
        : [[until, 'somebody could write again'] as const]),
    ]),
    ...(unrecovered ? [[unrecovered.after, 'the cluster had not recovered'] as const] : []),
    ...recording.milestones
      .filter(({ at }) => at >= struck && at < end)
      .map(({ at, what, line }) => [at - zero, `${what}: ${line}`] as const),
    ...(healed === undefined ? [] : [[healed - zero, `--heal: ${recording.commands['heal']![0]}`] as const]),
  ];
  return [
    `Try ${tries.indexOf(longest) + 1} of ${tries.length}${name === undefined ? '' : ` with ${name}`} took longest: writes failed for ${longest.isLonger ? 'over ' : ''}${seconds(longest.failed)}.`,
    '',
    ...events.toSorted(([a], [b]) => a - b).map(([at, what]) => `  ${seconds(at).padStart(8)}  ${what}`),
  ].join('\n');
}
