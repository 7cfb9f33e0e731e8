import type { NodeId } from '../../harness/base/model.ts';
import { escapeForScreen } from './cells.ts';

export function peerName({ name, where }: { readonly name: NodeId; readonly where: string }): string {
  return escapeForScreen(where === '' ? name : `${name} ${where}`);
}

/** db2 before db10. */
export const { compare: compareNames } = new Intl.Collator('en', { numeric: true });
