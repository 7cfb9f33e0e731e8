/** Reads what a module exports from its source, without running it. */
import { extname } from 'node:path';
import { type ESTree, parseSync } from 'rolldown/utils';
import { FlatlineError } from '../../../../base/util/errors.ts';
import { readTextFile } from '../../../../base/util/files.ts';

/** The names of the parameters that a caller must pass. */
export type RequiredParameters = readonly string[];
export type PublicMethods = ReadonlyMap<string, RequiredParameters>;

type ExportedValue =
  | { readonly kind: 'class'; readonly parameters: RequiredParameters; readonly methods: PublicMethods }
  | { readonly kind: 'instance'; readonly methods: PublicMethods }
  | { readonly kind: 'function'; readonly parameters: RequiredParameters }
  | { readonly kind: 'other' };

export interface ModuleExport {
  /** `default` for the default export. */
  readonly name: string;
  /** The name that the module itself uses, if it has one. */
  readonly localName: string | undefined;
  readonly value: ExportedValue;
  readonly hasServerCode: boolean;
}

export interface ModuleOutline {
  readonly exports: readonly ModuleExport[];
  readonly hasServerCode: boolean;
}

type Declared = ESTree.Node | null;

const SCRIPT_EXTENSION = /^\.[cm]?[jt]sx?$/;
const SERVER_CODE = /\.listen\(|\bnew (?:\w+\.)?(?:WebSocket)?Server\(|\bcreateServer\(/;

export function readModuleOutline(file: string): ModuleOutline {
  const source = readTextFile(file, 'module').text;
  const program = parseModule(file, source);
  const declarations = new Map(program.body.flatMap(listDeclarations));
  const describe = (name: string, localName: string | undefined, node: Declared): ModuleExport => ({
    name,
    localName,
    value: describeValue(node, declarations),
    hasServerCode: node !== null && SERVER_CODE.test(source.slice(node.start, node.end)),
  });
  const exports = program.body.flatMap((statement): ModuleExport[] => {
    if (statement.type === 'ExportDefaultDeclaration') {
      const { declaration } = statement;
      if (declaration.type === 'TSInterfaceDeclaration') return [];
      if (declaration.type === 'Identifier')
        return [describe('default', declaration.name, declarations.get(declaration.name) ?? null)];
      return [describe('default', listDeclarations(statement)[0]?.[0], declaration)];
    }
    if (statement.type !== 'ExportNamedDeclaration' || statement.exportKind === 'type') return [];
    const listed = statement.specifiers.flatMap(({ local, exported, exportKind }) => {
      if (exportKind === 'type' || local.type !== 'Identifier' || exported.type !== 'Identifier') return [];
      // Any other name may be a type, which cannot be imported.
      const node = statement.source ? undefined : declarations.get(local.name);
      return node === undefined ? [] : [describe(exported.name, local.name, node)];
    });
    return [...listDeclarations(statement).map(([name, node]) => describe(name, name, node)), ...listed];
  });
  return { exports, hasServerCode: SERVER_CODE.test(source) };
}

function parseModule(file: string, source: string): ESTree.Program {
  const extension = extname(file);
  if (!SCRIPT_EXTENSION.test(extension))
    throw new FlatlineError('invalid-file', 'the module is neither JavaScript nor TypeScript', {
      where: file,
      fix: 'name the .ts or .js file that has the heartbeat, or leave the module out to start from an example',
    });
  const typedLang = extension === '.tsx' ? 'tsx' : 'ts';
  const { program, errors } = parseSync(file, source, { lang: extension.includes('t') ? typedLang : 'jsx' });
  const [error] = errors;
  if (!error) return program;
  const line = source.slice(0, error.labels[0]?.start).split('\n').length;
  throw new FlatlineError('invalid-file', `cannot parse the module: ${error.message}`, {
    where: `${file}:${line}`,
  });
}

function listDeclarations(node: Declared): [name: string, node: Declared][] {
  if (node?.type === 'ExportNamedDeclaration' || node?.type === 'ExportDefaultDeclaration')
    return listDeclarations(node.declaration);
  if (node?.type === 'ClassDeclaration' || node?.type === 'FunctionDeclaration')
    return node.id && !node.declare ? [[node.id.name, node]] : [];
  if (node?.type !== 'VariableDeclaration' || node.declare) return [];
  return node.declarations.flatMap(({ id, init }) => (id.type === 'Identifier' ? [[id.name, init]] : []));
}

function describeValue(node: Declared, declarations: ReadonlyMap<string, Declared>): ExportedValue {
  if (node?.type === 'ClassDeclaration' || node?.type === 'ClassExpression') {
    const methods = listPublicMethods(node);
    return { kind: 'class', parameters: methods.get('constructor') ?? [], methods };
  }
  if (
    node?.type === 'FunctionDeclaration' ||
    node?.type === 'FunctionExpression' ||
    node?.type === 'ArrowFunctionExpression'
  )
    return { kind: 'function', parameters: listRequiredParameters(node.params) };
  if (node?.type !== 'NewExpression' && node?.type !== 'CallExpression') return { kind: 'other' };
  const ofClass = declarations.get(findClassName(node) ?? '');
  if (ofClass?.type !== 'ClassDeclaration') return { kind: 'other' };
  return { kind: 'instance', methods: listPublicMethods(ofClass) };
}

/** Returns `Feed` for both `new Feed()` and `Feed.getInstance()`. */
function findClassName({ callee }: ESTree.NewExpression | ESTree.CallExpression): string | undefined {
  const owner = callee.type === 'MemberExpression' ? callee.object : callee;
  return owner.type === 'Identifier' ? owner.name : undefined;
}

function listPublicMethods({ body }: ESTree.Class): PublicMethods {
  const methods = new Map<string, RequiredParameters>();
  for (const member of body.body) {
    if (member.type !== 'MethodDefinition' && member.type !== 'PropertyDefinition') continue;
    const { key, value, accessibility } = member;
    const isPublic = !member.static && (accessibility ?? 'public') === 'public';
    if (isPublic && key.type === 'Identifier' && value && 'params' in value)
      methods.set(key.name, listRequiredParameters(value.params));
  }
  return methods;
}

function listRequiredParameters(parameters: readonly ESTree.ParamPattern[]): RequiredParameters {
  return parameters.flatMap((declared) => {
    const parameter = declared.type === 'TSParameterProperty' ? declared.parameter : declared;
    if (parameter.type === 'AssignmentPattern' || parameter.type === 'RestElement' || parameter.optional)
      return [];
    return parameter.type === 'Identifier' ? parameter.name : 'options';
  });
}
