import { expect, test } from 'vitest';
import { systems } from '../index.ts';
import { readSystemSettings } from './read.ts';
import { applySettingChanges } from './write.ts';

const BLOCK = 'akka.cluster.failure-detector {\n  acceptable-heartbeat-pause = 10s\n  threshold = 12\n}\n';
const LINES = BLOCK.trimEnd().split('\n');

/** Each case embeds a whole settings file in a string literal of a program. */
test.each([
  ['a verbatim text of C#', `var c = ConfigurationFactory.ParseString(@"\n${BLOCK}");\n`],
  ['a text block of Java', `class A {\n  static final String C = """\n${BLOCK}""";\n}\n`],
  ['a text of Scala in braces', `object A extends App {\n  val c = parseString("""\n${BLOCK}""")\n}\n`],
  ['a text of Kotlin with a margin', `val c = parseString("""\n|${LINES.join('\n|')}\n""".trimMargin())\n`],
  ['a template of JavaScript', `const c = \`\n${BLOCK}\`;\n`],
  ['joined texts', `Config c = parseString(\n${LINES.map((line) => `  "${line}\\n"`).join(' +\n')});\n`],
  [
    'joined texts with a plus in front',
    `Config c = parseString(${LINES.map((line) => `"${line}\\n"`).join('\n  + ')});\n`,
  ],
])('%s', (_, text) => {
  const system = systems['akka']!;
  const { values, lines } = readSystemSettings(system, text, { path: 'a' });
  expect(values).toMatchObject({ 'acceptable-heartbeat-pause': 10_000, threshold: 12 });
  const line = text.split('\n').findIndex((textLine) => textLine.includes('10s')) + 1;
  expect(lines['acceptable-heartbeat-pause']).toEqual([line]);
  const changed = applySettingChanges(system, text, { 'acceptable-heartbeat-pause': 8000 }, { path: 'a' });
  expect(changed.text).toBe(text.replace('10s', '8s'));
});
