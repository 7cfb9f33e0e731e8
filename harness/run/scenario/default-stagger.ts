/**
 * Keeps repeated faults out of step with the heartbeat, unless the author fixed their times. A period that is
 * a multiple of the interval would otherwise hit the same point between two heartbeats for a whole trial.
 */
import { type FaultSpec, getFixedPeriod, type ScenarioBody } from '../../base/model/scenario.ts';
import type { ParsedScenario } from './parse.ts';
import { listScenarioFaults } from './plan.ts';

/** Returns the scenario with `staggered: 'together'` on each repeated fault whose times are not fixed. */
export function staggerRepeatedFaults({ body, ownFaults, isWritten }: ParsedScenario): ScenarioBody {
  // Crashes are spread between two heartbeats anyway, unless they are `exact`.
  const crashes = new Set(
    listScenarioFaults(body, ownFaults)
      .filter(({ margins }) => margins.recovery > 0)
      .map(({ spec, around }) => around[0]?.spec ?? spec),
  );
  const stagger = (specs: readonly FaultSpec[], path: readonly (string | number)[]): FaultSpec[] =>
    specs.map((spec, i) => {
      const isFixed =
        spec.times !== undefined || spec.staggered !== undefined || isWritten([...path, i, 'at']);
      const hasNamesakeParam = 'staggered' in (ownFaults[spec.fault]?.params.shape ?? {});
      if (getFixedPeriod(spec) === undefined || isFixed || hasNamesakeParam || crashes.has(spec)) return spec;
      return { ...spec, staggered: 'together' };
    });
  return {
    ...body,
    background: stagger(body.background, ['background']),
    phases: body.phases.map((phase, i) => ({
      ...phase,
      faults: stagger(phase.faults, ['phases', i, 'faults']),
    })),
  };
}
