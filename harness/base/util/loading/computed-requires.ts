/** Makes `require.resolve()`, and `require()` with a computed path, resolve from the calling module. */
import { dirname, posix, resolve } from 'node:path';
import type { ESTree } from 'rolldown/utils';
import { SCOPE_NAME } from './bundle.ts';
import { usesCommonJsRequire } from './commonjs-projects.ts';
import { listMatchingModules, toGlobPattern } from './computed-imports.ts';
import { listFreeNodes } from './free-names.ts';
import { getConstantString, getPropertyName, isIdentifier } from './syntax.ts';

/** Replaces the word `require`. Both have the same length, so that source positions stay the same. */
const REQUIRE_GETTER = '__rq$()';
/** The extensions of the files that must be compiled. Node.js loads JavaScript and JSON itself. */
const COMPILED_EXTENSION = /\.(?:[cm]?ts|[jt]sx)$/;

export function rewriteComputedRequires(source: string, file: string, nodes: readonly ESTree.Node[]): string {
  if (!usesCommonJsRequire(nodes)) return source;
  const calls = listFreeNodes(nodes[0]!, 'require').filter((node) => node.type === 'CallExpression');
  const computed = calls.filter(isComputedRequire);
  const rewrittenCalls = [...computed, ...calls.filter(isRequireResolve)];
  if (rewrittenCalls.length === 0) return source;
  const modules = new Set(computed.flatMap((call) => listCompiledModules(call.arguments[0]!, file)));
  // The reverse order puts `a.ts` after `a/index.ts` in the object, so that `a.ts` wins, as in Node.js.
  const loaders = [...modules]
    .sort()
    .reverse()
    .flatMap((path) =>
      listSpellings(path).map((name) => `${JSON.stringify(name)}: () => require(${JSON.stringify(path)})`),
    );
  const rewritten = rewrittenCalls.reduce((text, { callee }) => {
    const { start, end } = callee.type === 'MemberExpression' ? callee.object : callee;
    return text.slice(0, start) + REQUIRE_GETTER + text.slice(end);
  }, source);
  return `${rewritten}
    function ${REQUIRE_GETTER} {
      return ${SCOPE_NAME}.createRequire(${JSON.stringify(file)}, { ${loaders.join(', ')} });
    }`;
}

function isComputedRequire({ callee, arguments: [path] }: ESTree.CallExpression): boolean {
  return isIdentifier(callee, 'require') && path !== undefined && !isResolvedByCompiler(path);
}

function isResolvedByCompiler(path: ESTree.Node): boolean {
  if (path.type !== 'ConditionalExpression') return getConstantString(path) !== undefined;
  return isResolvedByCompiler(path.consequent) && isResolvedByCompiler(path.alternate);
}

function isRequireResolve({ callee }: ESTree.CallExpression): boolean {
  if (callee.type !== 'MemberExpression') return false;
  return isIdentifier(callee.object, 'require') && getPropertyName(callee) === 'resolve';
}

function listCompiledModules(path: ESTree.Node, importer: string): string[] {
  const pattern = toGlobPattern(path, toPatternFromDirname);
  if (posix.extname(pattern) === '.json') return [];
  return [pattern, `${pattern}/index`]
    .flatMap((each) => listMatchingModules(each, importer))
    .filter((found) => COMPILED_EXTENSION.test(found))
    .map((found) => resolve(dirname(importer), found));
}

/** Converts `__dirname`, or a call such as `path.join(__dirname, …)`, to a glob. Anything else gives `*`. */
function toPatternFromDirname(node: ESTree.Node): string {
  if (isIdentifier(node, '__dirname')) return '.';
  if (node.type !== 'CallExpression' || !isIdentifier(node.arguments[0], '__dirname')) return '*';
  return node.arguments.map((part) => toGlobPattern(part, toPatternFromDirname)).join('/');
}

/** Returns the paths under which a source file, or its output, can be required. */
function listSpellings(path: string): string[] {
  const stem = path.replace(COMPILED_EXTENSION, '');
  return [...new Set([path, path.replace(/[jt]sx?$/, 'js'), stem, stem.replace(/[\\/]index$/, '')])];
}
