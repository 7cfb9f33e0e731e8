/** Checks the aliases of a YAML document without expanding them. */
import {
  type Alias,
  type Document,
  isAlias,
  isCollection,
  isMap,
  isNode,
  isPair,
  isScalar,
  isSeq,
  type Node,
} from 'yaml';

export interface YamlError {
  readonly offset: number;
  readonly message: string;
}

/** The parser needs quadratic time to resolve aliases: about a second for this many. */
export const MAX_ALIASES = 10_000;
/** The most text that the aliases of a document may stand for. A judgement call. */
export const MAX_EXPANSION_CHARS = 2_000_000;

/** Finds the first alias that is unknown, contains itself, cannot be merged, or exceeds a limit. */
export function findAliasError(document: Document): YamlError | undefined {
  return new AliasChecker().check(document.contents);
}

class AliasChecker {
  readonly #anchors = new Map<string, Node>();
  /** The length of each anchored node with its aliases written out. A node that is still open has none. */
  readonly #lengths = new Map<Node, number>();
  #aliases = 0;
  #expansion = 0;

  check(node: unknown): YamlError | undefined {
    if (isPair(node))
      return this.check(node.key) ?? this.check(node.value) ?? this.#checkMerge(node.key, node.value);
    if (isAlias(node)) return this.#checkAlias(node);
    if (!isNode(node)) return undefined;
    if (node.anchor) this.#anchors.set(node.anchor, node);
    const expansionBefore = this.#expansion;
    for (const item of isCollection(node) ? node.items : []) {
      const error = this.check(item);
      if (error) return error;
    }
    const [from = 0, to = 0] = node.range ?? [];
    if (node.anchor) this.#lengths.set(node, to - from + this.#expansion - expansionBefore);
    return undefined;
  }

  #checkAlias(alias: Alias): YamlError | undefined {
    const { source } = alias;
    const target = this.#anchors.get(source);
    if (!target) return errorAt(alias, `unknown alias *${source}: there is no &${source} before it`);
    const length = this.#lengths.get(target);
    if (length === undefined)
      return errorAt(alias, `the alias *${source} is inside the value of &${source}, which would never end`);
    this.#expansion += length;
    if (++this.#aliases > MAX_ALIASES)
      return errorAt(alias, `the file has more than ${MAX_ALIASES} aliases: write the values out`);
    if (this.#expansion > MAX_EXPANSION_CHARS)
      return errorAt(
        alias,
        `the aliases stand for more than ${MAX_EXPANSION_CHARS / 1e6} MB of text: use fewer`,
      );
    return undefined;
  }

  #checkMerge(key: unknown, value: unknown): YamlError | undefined {
    // The parser turns the merge key `<<` into a symbol.
    if (!isScalar(key) || typeof key.value !== 'symbol') return undefined;
    const resolve = (node: unknown): unknown => (isAlias(node) ? this.#anchors.get(node.source) : node);
    const merged = resolve(value);
    const sources = isSeq(merged) ? merged.items.map(resolve) : [merged];
    return sources.every(isMap) ? undefined : errorAt(key, '`<<` can only merge a map, or a list of maps');
  }
}

function errorAt({ range }: Node, message: string): YamlError {
  return { offset: range?.[0] ?? 0, message };
}
