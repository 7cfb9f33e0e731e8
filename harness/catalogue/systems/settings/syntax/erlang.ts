/** Parses Erlang terms, such as `[{rabbit, [{heartbeat, 60}]}].` */
import { type SettingsEntry, type TextRange, trimQuotesFromRange } from '../entry.ts';

interface Term {
  readonly from: number;
  readonly isTuple: boolean;
  /** The first element of a tuple, if it is a scalar. */
  name?: TextRange;
  /** The second element of a tuple, if it is a scalar. */
  value?: TextRange;
  parts: number;
}

export function parseErlangTerms(text: string): SettingsEntry[] {
  const entries: SettingsEntry[] = [];
  const open: Term[] = [];
  for (const { 0: token, index } of text.matchAll(TOKEN)) {
    const span = { from: index, to: index + token.length };
    const term = open.at(-1);
    if (token.startsWith('%')) continue;
    if (token === '{' || token === '[') {
      if (term) term.parts++;
      open.push({ from: index, isTuple: token === '{', parts: 0 });
    } else if (token === '}' || token === ']') {
      const closed = open.pop();
      if (!closed?.name || !closed.value || closed.parts !== 2) continue;
      const key = trimQuotesFromRange(text, closed.name);
      const value = trimQuotesFromRange(text, closed.value);
      const names = [...open.flatMap(({ name }) => name ?? []), closed.name].map((name) =>
        trimQuotesFromRange(text, name),
      );
      entries.push({
        path: names.map(({ from, to }) => text.slice(from, to)),
        value: text.slice(value.from, value.to),
        ...value,
        key,
        whole: { from: closed.from, to: span.to },
        owner: [],
        syntax: 'erlang',
      });
    } else if (token !== ',' && term) {
      term.parts++;
      if (term.isTuple && term.parts === 1) term.name = span;
      if (term.isTuple && term.parts === 2) term.value = span;
    }
  }
  return entries;
}

const TOKEN = /%.*|"(?:[^"\\]|\\.)*"|'[^']*'|[{}[\],]|[^\s{}[\],%"']+/g;
