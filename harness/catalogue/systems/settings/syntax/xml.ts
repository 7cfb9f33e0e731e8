/**
 * Parses XML elements, attributes and properties into entries. XML libraries are not used because they reject
 * fragments and do not report attribute positions.
 */
import { appendToPath, type SettingsEntry, type TextRange, trimQuotesFromRange } from '../entry.ts';

interface Element {
  readonly name: string;
  /** The range of the element's start tag. */
  readonly tag: TextRange;
  readonly attributes: ReadonlyMap<string, Attribute>;
  readonly path: readonly string[];
  readonly children: Element[];
  text: TextRange;
  to: number;
}

interface Attribute {
  readonly key: TextRange;
  /** The range of the attribute's value, without quotes. */
  readonly value: TextRange;
}

export function parseXmlEntries(text: string): SettingsEntry[] {
  const open: Element[] = [];
  const entries: SettingsEntry[] = [];
  for (const { 0: markup, 1: cdata, 2: closing, 3: name, index } of text.matchAll(MARKUP)) {
    const to = index + markup.length;
    const parent = open.at(-1);
    if (cdata !== undefined && parent) parent.text = { from: index + 9, to: to - 3 };
    if (name === undefined) continue;
    if (closing) {
      const at = open.findLastIndex((opened) => opened.name === name);
      if (at < 0) continue;
      const [element] = open.splice(at) as [Element];
      if (element.text.to < element.text.from) element.text = { from: element.text.from, to: index };
      element.to = to;
      entries.push(...buildElementEntries(text, element));
      continue;
    }
    const tag = { from: index, to };
    const attributes = parseAttributes(text, tag);
    const label = findNameAttribute(attributes);
    const pathKey = label ? text.slice(label.from, label.to) : name;
    const element: Element = {
      name,
      tag,
      attributes,
      path: appendToPath(parent?.path ?? [], pathKey),
      children: [],
      text: { from: to, to: -1 },
      to,
    };
    parent?.children.push(element);
    if (markup.endsWith('/>'))
      entries.push(...buildElementEntries(text, { ...element, text: { from: to, to } }));
    else open.push(element);
  }
  return entries;
}

/** Matches a comment, a CDATA section, a declaration or a tag. Only tags capture a name. */
const MARKUP =
  /<!--[\s\S]*?(?:-->|$)|<!\[CDATA\[([\s\S]*?)\]\]>|<[!?][^>]*>|<(\/)?([\w:.-]+)(?:"[^"]*"|'[^']*'|[^<>"'])*>/g;

function parseAttributes(text: string, { from, to }: TextRange): Map<string, Attribute> {
  const tag = text.slice(from, to);
  return new Map(
    Array.from(tag.matchAll(/\s([\w:.-]+)\s*=\s*("[^"]*"|'[^']*')/g), (match) => {
      const [all, name, written] = match as unknown as [string, string, string];
      const start = from + match.index + 1;
      const end = from + match.index + all.length;
      const value = { from: end - written.length + 1, to: end - 1 };
      return [name, { key: { from: start, to: start + name.length }, value }];
    }),
  );
}

/**
 * Returns the range of the `name` or `key` attribute. In `<property name="a">1</property>` and `<add key="a"
 * value="1"/>`, the setting is `a`.
 */
function findNameAttribute(attributes: Element['attributes']): TextRange | undefined {
  return (attributes.get('name') ?? attributes.get('key'))?.value;
}

function buildElementEntries(text: string, element: Element): SettingsEntry[] {
  const { name, tag, attributes, path, children } = element;
  const whole = { from: tag.from, to: element.to };
  const entry = (
    names: readonly string[],
    value: TextRange,
    key: TextRange,
    all: TextRange = whole,
  ): SettingsEntry => {
    const span = trimQuotesFromRange(text, value);
    return {
      path: names,
      value: text.slice(span.from, span.to),
      ...span,
      key,
      whole: all,
      owner: [],
      syntax: 'xml',
    };
  };
  // Child elements can hold the key and the value, as in
  // `<property><name>dfs.heartbeat.interval</name><value>3</value></property>`.
  const part = (wanted: string): Element | undefined => children.find((child) => child.name === wanted);
  const named = part('name');
  const valued = part('value');
  if (named && valued) {
    const key = trimQuotesFromRange(text, named.text);
    return [entry([...path.slice(0, -1), text.slice(key.from, key.to)], valued.text, key)];
  }
  const label = findNameAttribute(attributes);
  const key = label ?? { from: tag.from + 1, to: tag.from + 1 + name.length };
  const attributeEntries = Array.from(attributes, ([attribute, { key: ownKey, value }]): SettingsEntry[] => {
    if (value === label || attribute.startsWith('xmlns')) return [];
    const all = { from: ownKey.from, to: value.to + 1 };
    return [
      attribute === 'value' ? entry(path, value, key) : entry([...path, attribute], value, ownKey, all),
    ];
  }).flat();
  // A single child can hold the value, as in `<property
  // name="failureDetectionTimeout"><value>20000</value></property>`.
  if (valued && children.length === 1 && valued.children.length === 0)
    return [...attributeEntries, entry(path, valued.text, key)];
  const hasText = children.length === 0 && text.slice(element.text.from, element.text.to).trim() !== '';
  return hasText ? [...attributeEntries, entry(path, element.text, key)] : attributeEntries;
}
