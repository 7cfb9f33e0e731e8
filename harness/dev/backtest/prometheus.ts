/** Does `flatline tune --prometheus` ever contradict the recording? The same probes are judged as heartbeats, and as metrics of a kubelet. */

import { systems } from '../../catalogue/systems/index.ts';
import { defaultsOf, type Values } from '../../catalogue/systems/model/define.ts';
import { decide, RECORDING } from '../../judge/tuning/decision.ts';
import { judgeAll, limitsOf, meets } from '../../judge/tuning/judge.ts';
import { adviseFromSeries } from '../../judge/tuning/prometheus/advice.ts';
import type { Decision } from '../../judge/tuning/result.ts';
import { SystemRecording } from '../../judge/tuning/system-replay.ts';
import { parseTargets } from '../../judge/tuning/targets.ts';
import { isSent, slotFor } from '../../judge/tuning/thinning.ts';
import type { Trace } from '../../trace/trace.ts';
import { kubeletSeries } from '../testing/metrics.ts';
import { replaying, WANTS } from './backtest.ts';

const name = 'kubernetes:liveness';
const system = systems[name]!;

/** The defaults, a hasty probe, and a patient one. */
const IN_USE: readonly Values[] = [
  {},
  { failureThreshold: 1 },
  { failureThreshold: 6, timeoutSeconds: 5000 },
];

const QUESTIONS: typeof WANTS = { 'under one a day': () => ['false_positive_rate < 1/d'], ...WANTS };

export interface BothAnswers {
  readonly want: string;
  readonly recording: Decision;
  readonly prometheus: Decision;
  /** Both decided, and differently, or it advised values that miss the targets there. */
  readonly contradicts: boolean;
  /** No values had more false positives in the recording than the bound says. */
  readonly isWithinBounds: boolean;
}

export async function askBoth(trace: Trace): Promise<BothAnswers[]> {
  const recording = new SystemRecording(trace, '');
  const replay = replaying(system, recording);
  const all: BothAnswers[] = [];
  for (const values of IN_USE) {
    const today = { ...defaultsOf(system), ...values };
    const { interval } = system.model(today);
    const answers = answersIn(trace, recording.every(interval)!);
    const series = kubeletSeries({ answers, interval, timeout: today['timeoutSeconds']! });
    const { window } = recording.input(interval);
    const [now] = await replay([today], 1);
    for (const [want, targetsFor] of Object.entries(QUESTIONS)) {
      const targets = parseTargets(targetsFor(now!));
      const [inUse, ...changes] = await judgeAll(system, today, [recording], targets, replay);
      const length = window.until - window.from;
      const { decision } = decide({
        today: [inUse],
        changes,
        ...limitsOf(targets),
        enough: RECORDING,
        length,
      });
      const found = adviseFromSeries({
        name,
        system,
        today,
        metrics: system.metrics!,
        source: '',
        series,
        targets,
      });
      const [advised] = await replay([{ ...today, ...found.changes }], 1);
      const truths = await replay(
        found.options.map((one) => one.values),
        1,
      );
      all.push({
        want,
        recording: decision,
        prometheus: found.decision,
        contradicts:
          found.decision !== 'too little data' &&
          (![found.decision, 'too little data'].includes(decision) || !meets(targets, advised!)),
        isWithinBounds: found.options.every((one, i) => truths[i]!.falsePositives <= one.mostFalsePositives!),
      });
    }
  }
  return all;
}

/** A probe is asked when a heartbeat is due, so a sender that stands still answers late. */
function answersIn({ about, trials }: Trace, every: number): Float64Array {
  const { at, seq } = trials[0]!.observations[0]!.heard;
  const answers = new Float64Array(slotFor(seq.at(-1)!, every)).fill(Infinity);
  for (const [i, number] of seq.entries()) {
    if (isSent(number, every)) answers[slotFor(number, every)] = at[i]! - number * about.interval;
  }
  return answers;
}

/** For docs/evidence/prometheus.md. */
export function tableOfBoth(all: readonly BothAnswers[]): string {
  const rows = [...Map.groupBy(all, ({ want }) => want), ['all', all] as const].map(([want, own]) => {
    const count = (is: (one: BothAnswers) => boolean): number => own.filter(is).length;
    const said = (decision: Decision): string =>
      `${count((one) => one.prometheus === decision)} of ${count((one) => one.recording === decision)}`;
    const open = count(({ prometheus }) => prometheus === 'too little data');
    return `| ${[want, own.length, said('keep'), said('change'), open, count((one) => one.contradicts)].join(' | ')} |`;
  });
  return [
    '| targets | questions | keep | change | cannot tell | contradictions |',
    '|---|--:|--:|--:|--:|--:|',
    ...rows,
    '',
  ].join('\n');
}
