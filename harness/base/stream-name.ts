import type { Scenario } from './model/scenario.ts';

/** Returns the name from which a scenario's random numbers follow. A shrunk file has those of its search. */
export function getStreamName({ name, chaos }: Pick<Scenario, 'name' | 'chaos'>): string {
  return chaos?.search ?? name;
}
