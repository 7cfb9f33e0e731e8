/**
 * Provides the built-in detectors, faults, systems and other items that the reference pages list. They are
 * read only once.
 */
import { buildCatalogue, type CatalogueItem } from '../../app/cli/catalogue.ts';

const kinds = await buildCatalogue();

/**
 * Returns the built-in items of one kind.
 * @param kind as in `flatline list <kind>`
 */
export function getCatalogueItems(kind: string): readonly CatalogueItem[] {
  return kinds.find(({ name }) => name === kind)!.items;
}
