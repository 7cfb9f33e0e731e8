/** Makes an `import()` with a computed path find its file from the importing module, as in Vite and Node.js. */
import { globSync } from 'node:fs';
import { dirname, posix, sep } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { ESTree } from 'rolldown/utils';
import { getConstantString } from './syntax.ts';

/** As long as the keyword that it replaces, so that every position stays the same. */
const FUNCTION_NAME = '__imp$';
const MODULE_EXTENSION = /\.(?:[cm]?[jt]sx?|json)$/;
const UNIMPORTED_FILE = /\.(?:d|test|spec)\.\w+$/;
/** As in Vite, a pattern must narrow the files down by a directory or by the start of their name. */
const BUNDLED_PATTERN = /^(?:\.\.?\/)+[^.*]/;

export function rewriteComputedImports(source: string, file: string, nodes: readonly ESTree.Node[]): string {
  const imports = nodes
    .filter((node) => node.type === 'ImportExpression')
    .filter((node) => getConstantString(node.source) === undefined);
  if (imports.length === 0) return source;
  const specifiers = new Set(imports.flatMap((node) => listPossibleSpecifiers(node.source, file)));
  const branches = [...specifiers]
    .sort()
    .map((specifier) => JSON.stringify(specifier))
    .map((literal) => `if (path === ${literal}) return import(${literal});`);
  const rewritten = imports.reduce(
    (text, { start }) => text.slice(0, start) + FUNCTION_NAME + text.slice(start + FUNCTION_NAME.length),
    source,
  );
  const base = JSON.stringify(pathToFileURL(file).href);
  return `${rewritten}
    function ${FUNCTION_NAME}(specifier, options) {
      const path = String(specifier);
      ${branches.join('\n')}
      return import(path.startsWith('.') ? new globalThis.URL(path, ${base}).href : path, options);
    }`;
}

function listPossibleSpecifiers(path: ESTree.Node, importer: string): string[] {
  const pattern = toGlobPattern(path);
  const [written] = MODULE_EXTENSION.exec(pattern) ?? [];
  return listMatchingModules(pattern, importer).flatMap((found) => {
    const specifier = (found.startsWith('..') ? found : `./${found}`).replaceAll(sep, '/');
    const stem = specifier.replace(MODULE_EXTENSION, '');
    if (written === undefined) return [specifier, stem];
    const extension = posix.extname(specifier);
    // TypeScript imports `a.ts` as `a.js`.
    return [extension, extension.replace(/tsx?$/, 'js')].includes(written) ? [stem + written] : [];
  });
}

/** Lists the modules that match a glob, whatever their extension, relative to the importer's directory. */
export function listMatchingModules(pattern: string, importer: string): string[] {
  if (!BUNDLED_PATTERN.test(pattern)) return [];
  const stem = pattern.replace(/\*+/g, '*').replace(MODULE_EXTENSION, '');
  return globSync(`${stem}.*`, { cwd: dirname(importer) }).filter(
    (found) => MODULE_EXTENSION.test(found) && !UNIMPORTED_FILE.test(found),
  );
}

/** @param convertUnknown returns the pattern for a part of the path that is not written as a string */
export function toGlobPattern(
  node: ESTree.Node,
  convertUnknown: (part: ESTree.Node) => string = () => '*',
): string {
  if (node.type === 'TemplateLiteral') {
    const parts = node.expressions.map(convertUnknown);
    return node.quasis.map(({ value }, i) => value.cooked + (parts[i] ?? '')).join('');
  }
  if (node.type === 'BinaryExpression' && node.operator === '+')
    return toGlobPattern(node.left, convertUnknown) + toGlobPattern(node.right, convertUnknown);
  return getConstantString(node) ?? convertUnknown(node);
}
