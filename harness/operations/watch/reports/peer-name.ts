import type { NodeId } from '../../../base/model/cluster.ts';
import { escapeForScreen } from './cells.ts';

export function formatPeerName({ name, where }: { readonly name: NodeId; readonly where: string }): string {
  return escapeForScreen(where === '' ? name : `${name} ${where}`);
}

/** Compares names in natural order, so that `db2` sorts before `db10`. */
export const { compare: compareNames } = new Intl.Collator('en', { numeric: true });
