/** Runs a heartbeat pattern in virtual time, for tests and validation. */
import type { Ms } from '../base/model.ts';
import { resolvePatterns } from '../judge/candidates/patterns.ts';
import { simulate } from '../run/cluster/simulated/simulate.ts';
import { planTrials } from '../run/scenario/plan.ts';
import { type ScenarioInput, scenarioSchema } from '../run/scenario/schema.ts';
import type { RecordedTrial } from '../trace/trace.ts';

interface Setup {
  readonly trials: number;
  readonly seed?: number;
  /** Another name gives other random numbers. */
  readonly name?: string;
}

/**
 * One trial at a time, because those of large clusters take much memory.
 * @param pattern as in a scenario: `ring:successors=2`
 */
export async function* eachTrial(
  pattern: string,
  input: ScenarioInput,
  { trials, seed = 42, name = pattern }: Setup,
): AsyncGenerator<RecordedTrial> {
  const scenario = { ...scenarioSchema.parse(input), trials, name, file: name };
  const { patterns, problems } = await resolvePatterns([pattern], '.', {
    size: 0,
    interval: scenario.heartbeat.interval,
  });
  const planned = planTrials(scenario, seed, () => undefined, {}, patterns);
  for (const { message } of [...problems, ...planned.problems]) throw new Error(`${name}: ${message}`);
  for (const index of planned.trials)
    yield await simulate(planned.planOf(index), { stopped: () => false, reached: () => undefined });
}

export async function patternTrials(
  pattern: string,
  input: ScenarioInput,
  setup: Setup,
): Promise<RecordedTrial[]> {
  const recorded: RecordedTrial[] = [];
  for await (const trial of eachTrial(pattern, input, setup)) recorded.push(trial);
  return recorded;
}

/** A change of opinion. */
export interface Change {
  readonly at: Ms;
  /** Since the first fault began. */
  readonly after: Ms;
  readonly observer: string;
  readonly peer: string;
  readonly state: string;
}

/** All changes of opinion in a trial, in order. */
export function changesIn({ observations, faultRecords }: RecordedTrial): Change[] {
  const fault = faultRecords[0]?.began[0] ?? 0;
  return observations
    .flatMap(({ link, opinions }) =>
      opinions
        .flat()
        .map(({ state, at }) => ({ at, after: at - fault, observer: link.to, peer: link.from, state })),
    )
    .filter(({ at }) => at > 0)
    .sort((a, b) => a.at - b.at);
}

/** Only those to this state. */
export function changesTo(state: 'suspect' | 'dead', trial: RecordedTrial): Change[] {
  return changesIn(trial).filter((change) => change.state === state);
}
