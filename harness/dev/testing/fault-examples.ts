/** An example of each built-in fault, for tests that cover all of them. */
import { parse } from 'yaml';
import { deriveFaultFacts } from '../../app/cli/fault-facts.ts';
import type { FaultEffect } from '../../base/model/fault.ts';
import { Rng } from '../../base/stats/random.ts';
import type { FaultDefinition } from '../../catalogue/faults/define.ts';
import { RESERVED_PARAM_NAMES } from '../../catalogue/faults/entry.ts';
import { type FaultName, faults } from '../../catalogue/faults/index.ts';
import { FAULT_TEST_CASES } from './clusters.ts';

function getDefinition(name: FaultName): FaultDefinition {
  return faults[name] as unknown as FaultDefinition;
}

/** Returns the parameters of a fault in `FAULT_TEST_CASES`, or else those that `flatline explain` shows. */
export function getExampleParams(name: FaultName): Record<string, unknown> {
  const [entry] =
    FAULT_TEST_CASES[name]?.scenario.phases?.[0]?.faults ??
    (parse(deriveFaultFacts(name, getDefinition(name)).example) as object[]);
  return Object.fromEntries(Object.entries(entry!).filter(([key]) => !RESERVED_PARAM_NAMES.includes(key)));
}

export function listExampleEffects(name: FaultName): FaultEffect[] {
  const definition = getDefinition(name);
  const params = definition.params.parse(getExampleParams(name)) as Record<string, unknown>;
  const context = {
    links: [{ from: 'client', to: 'server' }],
    node: 'client',
    for: 10_000,
    interval: 100,
    random: new Rng(1, 'example'),
  };
  return definition.effects(params, context).map(({ effect }) => effect);
}
