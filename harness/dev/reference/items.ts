/** The built-in catalogue, read once for all pages. */
import { buildCatalogue, type CatalogueItem } from '../../app/cli/catalogue.ts';

const kinds = await buildCatalogue();

/**
 * Returns the built-in items of one kind.
 * @param kind as in `flatline list <kind>`
 */
export function getCatalogueItems(kind: string): readonly CatalogueItem[] {
  return kinds.find(({ name }) => name === kind)!.items;
}
