import type { Spec } from 'vega';
import { compile, type TopLevelSpec } from 'vega-lite';

/**
 * Compiles a Vega-Lite chart to Vega. Throws on any compiler warning, because a warning means that the chart
 * would be empty or wrong.
 */
export function compileVegaLite(spec: object): Spec {
  const problems: string[] = [];
  const report = (...parts: readonly unknown[]) => {
    problems.push(parts.join(' '));
    return logger;
  };
  const ignore = () => logger;
  const logger = { level: ignore, info: ignore, debug: ignore, warn: report, error: report };
  const { spec: vega } = compile(spec as TopLevelSpec, { logger: logger as never });
  if (problems.length > 0) throw new Error(`chart does not compile: ${problems.join('; ')}`);
  return vega;
}
