/** Built-in detectors keep the contract with each wrapper, and with the settings of each real system. */
import { test } from 'vitest';
import { detectorWrappers } from '../../../../detectors/wrappers/index.ts';
import { dropFamilyIfWrapped } from '../../../base/detector.ts';
import { loadDetector } from '../../../candidates/loading/load.ts';
import { resolveCandidatesByName } from '../../../candidates/loading/resolve.ts';
import { systems } from '../../../catalogue/systems/index.ts';
import { getDefaultSettingValues } from '../../../catalogue/systems/model/define.ts';
import { buildContractChecks } from '../../../judge/contract/index.ts';
import { type SlowTier, selectTierCases } from './variations.ts';

interface ContractCase {
  readonly spec: string;
  /** The gate runs one case of each kind, and the nightly tier runs the others. */
  readonly kind: string;
}

const WRAPPERS = ['check=1s', 'minTimeout=5s', 'maxTimeout=20s', 'health=8', 'pauseGuard=1s', 'cutoff=5s'];
const SAMPLE_POLICIES = ['keep', 'skip-if-suspected', 'drop-above:5s', 'clamp:5s'];
const SAMPLING_DETECTORS = ['phi', 'chen', 'two-window', 'kappa', 'akka'];

function listWrapperCases(): ContractCase[] {
  return [
    ...WRAPPERS.map((wrapper) => ({ spec: `phi:${wrapper}`, kind: wrapper })),
    ...SAMPLE_POLICIES.flatMap((policy) =>
      SAMPLING_DETECTORS.map((name) => ({ spec: `${name}:samples=${policy}`, kind: policy })),
    ),
  ];
}

function listSystemCases(): ContractCase[] {
  return Object.entries(systems).flatMap(([name, system]) => {
    const model = system.model(getDefaultSettingValues(system));
    // A model that never resets breaks the contract by design: it never forgets a missed heartbeat.
    if (model.with['reset'] === 'never') return [];
    // By default, Dask checks its workers only every 600 heartbeats.
    const settings = name === 'dask' ? ':distributed.scheduler.worker-ttl=30s' : '';
    const kind = [model.use, model.with['mode'], ...Object.keys(model.with).sort()].join();
    return { spec: `system:${name}${settings}`, kind };
  });
}

export function defineWrappedContractTests(tier: SlowTier): void {
  const cases = selectTierCases(tier, [...listWrapperCases(), ...listSystemCases()], ({ kind }) => kind);
  test.each(cases)('$spec keeps the contract', async ({ spec }) => {
    const [candidate] = await resolveCandidatesByName([spec], 1000, 'test');
    const definition = dropFamilyIfWrapped(
      await loadDetector(candidate!),
      candidate!.params,
      detectorWrappers,
    );
    for (const { check } of buildContractChecks(definition, candidate!.params, undefined, 20_000)) check();
  });
}
