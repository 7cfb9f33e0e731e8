/** Says which direction a model covers, and how far it can be trusted. */
import { systems } from '../index.ts';
import type { System } from './define.ts';
import { splitSizedName } from './sized.ts';

const EVIDENCE = {
  product: 'the real product',
  library: 'the real library',
  source: 'a reading of its source only',
  partly: 'a partial reading of its source only',
  'second-hand': 'its documents only',
};

/** The nightly tests measure each built-in system that flatline can start. */
export function findEvidence({ verified, run }: System): keyof typeof EVIDENCE {
  return verified === 'source' && run ? 'product' : verified;
}

/** Returns undefined for a custom system that names no version. */
export function describeModelVersion(version: string): string | undefined {
  return version === '' ? undefined : `The model follows ${version}.`;
}

/** Returns undefined for a custom system that names neither a watcher nor a version. */
export function describeModelCoverage(
  name: string,
  { crash, writtenPath, version }: System,
): string | undefined {
  const builtIn = writtenPath === undefined ? systems[splitSizedName(name)?.base ?? name] : undefined;
  const direction =
    crash?.watcher &&
    `${crash.who.replace(/^./, (first) => first.toUpperCase())} is watched by ${crash.watcher}.`;
  const evidence = builtIn && `The model was held to ${EVIDENCE[findEvidence(builtIn)]}.`;
  return [direction, evidence, describeModelVersion(version)].filter(Boolean).join(' ') || undefined;
}

/** Names the version of each built-in model among detector specs, such as `system:akka:threshold=10`. */
export function describeModelVersions(specs: readonly string[]): string[] {
  const names = specs.flatMap((spec) => /^system:([^=]+?)(?::[^:=]+=|$)/.exec(spec)?.[1] ?? []);
  return [...new Set(names)].flatMap((name) => {
    const system = systems[splitSizedName(name)?.base ?? name];
    return system ? [`The model ${name} follows ${system.version}.`] : [];
  });
}
