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

/** Returns undefined for a custom system that names no watcher. */
export function describeScope(name: string, { crash, writtenPath }: System): string | undefined {
  const builtIn = writtenPath === undefined ? systems[splitSizedName(name)?.base ?? name] : undefined;
  const direction =
    crash?.watcher &&
    `${crash.who.replace(/^./, (first) => first.toUpperCase())} is watched by ${crash.watcher}.`;
  const evidence = builtIn && `The model was held to ${EVIDENCE[findEvidence(builtIn)]}.`;
  return [direction, evidence].filter(Boolean).join(' ') || undefined;
}
