/** Keeps one endless suspicion from being reported twice. */
import type { CheckResult } from '../../../../base/result/checks.ts';

/** Such a check takes the place of `suspicion-ends`, so that a known failure of the check accepts both. */
export function failsForLastingSuspicion({ verdict, level, endless, violation }: CheckResult): boolean {
  return verdict === 'fail' && level === 'fail' && (endless === true || violation?.expected === 'trust');
}
