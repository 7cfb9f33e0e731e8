/** The built-in catalogue, read once for all pages. */
import { catalogue, type Item } from '../../app/cli/catalogue.ts';

const kinds = await catalogue();

/**
 * Returns the built-in items of one kind.
 * @param kind as in `flatline list <kind>`
 */
export function itemsOf(kind: string): readonly Item[] {
  return kinds.find(({ name }) => name === kind)!.items;
}
