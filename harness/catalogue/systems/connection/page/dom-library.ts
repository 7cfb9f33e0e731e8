/**
 * Evaluates a new instance of happy-dom for each page. Importing its 600 files takes longer than
 * most trials, so they are bundled once, and the bundle is compiled once in each real process.
 */

import { fileURLToPath } from 'node:url';
import { compileFunction } from 'node:vm';
import type * as HappyDom from 'happy-dom';
import { readDomBundle, WITHHELD_MODULES } from './dom-bundle.ts';

export type DomLibrary = Pick<typeof HappyDom, 'EventTarget' | 'GlobalWindow' | 'PropertySymbol'>;

type Evaluate = (exports: object, require: (id: string) => unknown) => void;

/** The name in stack traces. It is in this folder, whose frames never count as the user's code. */
const BUNDLE_NAME = fileURLToPath(new URL('./happy-dom', import.meta.url));

let evaluate: Evaluate | undefined;

/** Does all the work that needs the disk or another process, which a virtual process cannot do. */
export function prepareDomLibrary(): Evaluate {
  evaluate ??= compileFunction(readDomBundle(), ['exports', 'require'], {
    filename: BUNDLE_NAME,
  }) as Evaluate;
  return evaluate;
}

export function evaluateDomLibrary(): DomLibrary {
  const exports = {};
  prepareDomLibrary()(exports, (id) =>
    WITHHELD_MODULES.includes(id.replace(/^node:/, '')) ? {} : process.getBuiltinModule(id),
  );
  return exports as DomLibrary;
}
