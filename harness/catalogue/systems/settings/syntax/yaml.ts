/** YAML and JSON, with several documents, anchors, merged maps, and lists of flags. */
import {
  type Alias,
  type Document,
  isAlias,
  isMap,
  isScalar,
  isSeq,
  type Node,
  type Pair,
  parseAllDocuments,
  type Scalar,
  type YAMLMap,
} from 'yaml';
import { blank, type Entry, type Owner, type TextRange, unquoted } from '../entry.ts';
import { isFlag, readFlags, type Word } from './flags.ts';
import { type Operation, operationOf, patchTargetOf } from './json-patch.ts';

export interface ReadText {
  /** One list per document. */
  readonly documents: readonly (readonly Entry[])[];
  /** The place of the first fault. What comes after it may be missing. */
  readonly fault?: number;
}

/** Undefined if this is something else than YAML. */
export function readYaml(text: string): ReadText | undefined {
  const masked = withoutTemplates(text);
  const documents = [...parseAllDocuments(masked, { uniqueKeys: false, logLevel: 'silent' })];
  const hasMap = documents.some(({ contents }) => isMap(contents) || isSeq(contents));
  const isOther = documents.some(({ contents }) => isScalar(contents) && contents.value !== null);
  const fault = documents.flatMap(({ errors }) => errors)[0]?.pos[0];
  if (!hasMap || (isOther && fault === undefined)) return undefined;
  return {
    documents: documents.map((document) =>
      new DocumentReader(text, masked, document as Document.Parsed).read(),
    ),
    ...(fault !== undefined && { fault }),
  };
}

/** Of the same length: lines of templates become comments, and values from them become words. */
export function withoutTemplates(text: string): string {
  return text
    .replaceAll(TEMPLATE_LINE, (all) => `#${blank(all).slice(1)}`)
    .replaceAll(/\{\{.{0,500}?\}\}|\{%.{0,500}?%\}/g, (all) => 'x'.repeat(all.length));
}

/** Of Jinja, Go, Mako and Terraform: `{% for … %}`, `{{ end }}`, `% for …:` and `%{ for … }`. */
const TEMPLATE_LINE =
  /^[ \t]*(?:\{\{.*\}\}|\{%.*%\}|%(?:\{~?)?[ \t]*(?:(?:end)?(?:for|if|while)|elif|else)\b.*)[ \t]*$/gm;

/** Where a node is. */
interface Place {
  readonly path: readonly string[];
  readonly owner: readonly Owner[];
  readonly key?: TextRange;
  readonly whole?: TextRange;
  readonly inherited?: true;
  readonly item?: true;
  readonly patch?: NonNullable<Entry['patch']>;
  /** In braces. */
  readonly flow?: boolean | undefined;
}

/** Aliases can make a small file endless. */
const MOST = 100_000;
const DEEPEST = 100;

class DocumentReader {
  readonly #found: Entry[] = [];
  readonly #text: string;
  readonly #masked: string;
  readonly #document: Document.Parsed;

  constructor(text: string, masked: string, document: Document.Parsed) {
    this.#text = text;
    this.#masked = masked;
    this.#document = document;
  }

  read(): readonly Entry[] {
    this.#node(this.#document.contents, { path: [], owner: [] }, 0);
    return this.#found;
  }

  #node(node: unknown, place: Place, depth: number): void {
    if (depth > DEEPEST || this.#found.length > MOST) return;
    if (isAlias(node)) this.#alias(node, place, depth);
    else if (isScalar(node)) this.#scalar(node as Scalar.Parsed, place);
    else if (isSeq(node)) this.#list(node.items, place, depth);
    else if (isMap(node)) this.#map(node, place, depth);
  }

  #alias(alias: Alias, place: Place, depth: number): void {
    const target = alias.resolve(this.#document);
    if (!isScalar(target)) this.#node(target, { ...place, inherited: true }, depth + 8);
    else if (target.value !== null) this.#add(place, String(target.value), spanOf(alias));
  }

  #scalar(node: Scalar.Parsed, place: Place): void {
    if (node.value === null) return;
    const span = this.#inside(node);
    this.#add(place, this.#text.slice(span.from, span.to), span, spanOf(node));
  }

  #add({ key, whole, flow, ...place }: Place, value: string, span: TextRange, own: TextRange = span): void {
    const syntax = flow && key && this.#masked[key.from - 1] === '"' ? 'json' : 'yaml';
    this.#found.push({ ...place, value, ...span, key: key ?? span, whole: whole ?? own, syntax });
  }

  #list(items: readonly unknown[], place: Place, depth: number): void {
    if (items.length > 0 && items.every((item) => isScalar(item)) && items.some(isFlagItem)) {
      const words = (items as Scalar.Parsed[]).map((item): Word => {
        const span = this.#inside(item);
        return { ...span, text: this.#text.slice(span.from, span.to), whole: spanOf(item) };
      });
      const { path, owner, inherited } = place;
      for (const found of readFlags(words)) {
        const all = found.path.length > 0 ? [...path, ...found.path] : [];
        this.#found.push({ ...found, path: all, owner, item: true, ...(inherited && { inherited }) });
      }
      // `sh -c "etcd --name=a"` has a whole command in one item
      for (const { text, whole, from, to } of words)
        if (/\s/.test(text)) this.#add({ ...place, path: [] }, text, { from, to }, whole);
      return;
    }
    for (const item of items) {
      const name = isMap(item) && !namedValue(item) ? item.get('name') : undefined;
      const kind = /containers?(definitions)?$/i.test(place.path.at(-1) ?? '') ? 'container' : 'object';
      const owner = typeof name === 'string' ? [...place.owner, { kind, name } as const] : place.owner;
      const { inherited, patch } = place;
      const inner = { path: place.path, owner, ...(inherited && { inherited }), ...(patch && { patch }) };
      this.#node(item, { ...inner, item: true }, depth + 1);
    }
  }

  #map(map: YAMLMap, place: Place, depth: number): void {
    const operation = operationOf(map);
    if (operation) {
      this.#operation(operation, place, depth);
      return;
    }
    const named = namedValue(map);
    if (named) {
      const path = [...place.path, String(named.name.value)];
      const inner = { ...place, path, key: this.#inside(named.name), whole: wholeOf(map) };
      if (isScalar(named.value)) this.#node(named.value, inner, depth + 1);
      // from a ConfigMap or a Secret
      else this.#add(inner, '$(valueFrom)', spanOf(named.value));
      return;
    }
    const owner = [...place.owner, ...objectOf(map), ...patchTargetOf(map)];
    for (const { pair, merged } of this.#pairsOf(map)) {
      const name = String((pair.key as Scalar).value);
      // kubectl keeps an older copy of the whole object there
      if (name.endsWith('last-applied-configuration')) continue;
      const value = pair.value as Node | null;
      // Compose has its services in a map, Kubernetes its containers in a list
      const isService = place.path.at(-1) === 'services' && isMap(value);
      const from = (pair.key as Scalar).range![0];
      this.#node(
        value,
        {
          path: [...place.path, name],
          owner: isService ? [...owner, { kind: 'service', name }] : owner,
          key: this.#inside(pair.key as Scalar),
          flow: map.flow,
          whole: { from, to: value?.range?.[1] ?? from },
          ...((place.inherited || merged) && { inherited: true }),
          ...(place.patch && { patch: place.patch }),
        },
        depth + 1,
      );
    }
  }

  #operation({ pointer, path, owner, value }: Operation, place: Place, depth: number): void {
    const { to } = this.#inside(pointer);
    const key = { from: to - String(pointer.value).split('/').at(-1)!.length, to };
    const patch = isMap(value) ? 'block' : 'field';
    this.#node(
      value,
      { path: [...place.path, ...path], owner: [...place.owner, ...owner], key, patch },
      depth + 1,
    );
  }

  /** Keys of its own replace those of `<<: *usual`, wherever that is. Of several maps there, the first one wins. */
  #pairsOf(map: YAMLMap, depth = 0): { pair: Pair; merged: boolean }[] {
    const own = map.items.filter(({ key }) => isScalar(key) && key.value !== '<<');
    const known = new Set(own.map(({ key }) => String((key as Scalar).value)));
    const found = own.map((pair) => ({ pair, merged: false }));
    for (const { key, value } of map.items) {
      if (!isScalar(key) || key.value !== '<<') continue;
      const list = this.#resolved(value);
      for (const one of isSeq(list) ? list.items.map((item) => this.#resolved(item)) : [list]) {
        const pairs = isMap(one) && depth < DEEPEST ? this.#pairsOf(one, depth + 1) : [];
        const added = pairs.filter(({ pair }) => !known.has(String((pair.key as Scalar).value)));
        for (const { pair } of added) known.add(String((pair.key as Scalar).value));
        found.push(...added.map(({ pair }) => ({ pair, merged: true })));
      }
    }
    return found;
  }

  #resolved(node: unknown): unknown {
    return isAlias(node) ? node.resolve(this.#document) : node;
  }

  /** Without quotes, and without the header of a block. */
  #inside(node: Scalar): TextRange {
    const span = spanOf(node);
    if (node.type !== 'BLOCK_LITERAL' && node.type !== 'BLOCK_FOLDED') return unquoted(this.#masked, span);
    return { from: Math.min(span.to, this.#masked.indexOf('\n', span.from) + 1), to: span.to };
  }
}

function spanOf(node: unknown): TextRange {
  const [from, to] = (node as Node).range!;
  return { from, to };
}

/** Without the empty lines behind it. */
function wholeOf(map: YAMLMap): TextRange {
  const { from, to } = spanOf(map);
  const last = map.items.at(-1)?.value as Node | null | undefined;
  return { from, to: map.flow ? to : (last?.range?.[1] ?? to) };
}

function isFlagItem(item: unknown): boolean {
  return isScalar(item) && isFlag(String(item.value));
}

/** `{ name: LEASE_DURATION, value: "10" }` is a setting, not a thing with a name. */
function namedValue(map: YAMLMap): { name: Scalar; value: Node } | undefined {
  const part = (wanted: string): unknown =>
    map.items.find(({ key }) => isScalar(key) && key.value === wanted)?.value;
  const name = part('name') ?? part('key');
  const value = part('value') ?? part('valueFrom');
  if (!isScalar(name) || map.items.length > 3) return undefined;
  return isScalar(value) || (isMap(value) && part('valueFrom')) ? { name, value: value as Node } : undefined;
}

/** `Deployment csi-controller`. */
function objectOf(map: YAMLMap): Owner[] {
  const kind = map.get('kind');
  const name = map.getIn(['metadata', 'name']);
  return typeof kind === 'string' && typeof name === 'string' ? [{ kind: 'object', name }] : [];
}
