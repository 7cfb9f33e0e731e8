/**
 * Shrinks jstat for the site. jstat is a single script that a bundler cannot tree-shake, so pages get only
 * the parts that harness/base/stats/jstat.d.ts declares.
 */
import type { Plugin } from 'rolldown';

/**
 * Strips jstat's source down to its core, its special functions, and the beta and Student's t distributions.
 */
export function stripUnusedJstatCode(code: string): string {
  const [core, _vectors, special, distributions] = code.split(/^(?=\(function\(jStat, Math\) \{)/m);
  const needed = distributions!.replace(/^jStat\.extend\(jStat\.(?!beta,|studentt,)\w+, \{.*?^\}\);/gms, '');
  return `${core}${special}${needed}jStat.jStat = jStat;\nreturn jStat;\n});`;
}

export const stripJstatPlugin: Plugin = {
  name: 'with-small-jstat',
  transform: { filter: { id: /jstat\.js$/ }, handler: stripUnusedJstatCode },
};
