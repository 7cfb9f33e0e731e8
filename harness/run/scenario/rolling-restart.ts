/** Extends the built-in rolling restart to every node of a cluster. */
import type { ScenarioBody } from '../../base/model.ts';
import { asClusterSystem } from '../../base/subject.ts';
import type { ResolvedRealSystems } from '../../judge/candidates/real-systems.ts';
import { isBuiltInScenarioFile } from './find.ts';
import type { ParsedScenario } from './parse.ts';

/** Repeats the first phase of `restart-in-turn` for each follower. Other scenarios are returned unchanged. */
export function repeatForEachFollower(
  { body, source }: ParsedScenario,
  { members, patterns }: ResolvedRealSystems,
): ScenarioBody {
  if (source.name !== 'restart-in-turn' || !isBuiltInScenarioFile(source.file)) return body;
  const stores = asClusterSystem(patterns.at(-1))?.stores ?? [];
  const first = body.phases[0]!;
  const turns = Array.from({ length: members - stores.length - 1 }, (_, i) => ({
    ...first,
    name: `${first.name}-${i + 1}`,
  }));
  return { ...body, phases: [...turns, ...body.phases.slice(1)] };
}
