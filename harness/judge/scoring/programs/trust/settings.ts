/** Finds the limit for suspicions of each cluster that logs them. */

import type { TrustRule } from '../../../../base/model/rules.ts';
import type { Scenario } from '../../../../base/model/scenario.ts';
import type { ResolvedRealSystems } from '../../../../candidates/programs/real-systems.ts';
import { FALLBACK_LIMIT_MS } from '../../trial/allowance.ts';

type TrustSettings = Omit<TrustRule, 'name'>;

export function listTrustSettings(
  { truth }: Scenario,
  systems: ResolvedRealSystems | undefined,
): { label: string; settings: TrustSettings }[] {
  const clusters = (systems?.patterns ?? []).filter((pattern) => pattern.kind === 'cluster');
  return clusters.flatMap(({ label, allowance }, i) => {
    const { system } = systems!.configured[i]!;
    const log = system.run?.log ?? system.log;
    if (!log) return [];
    const settings: TrustSettings = {
      allowance: truth.allowance ?? allowance?.duration ?? FALLBACK_LIMIT_MS,
      ...(log.lacksTrust && { lacksTrustPattern: true }),
    };
    return [{ label, settings }];
  });
}
