/** Describes the exports of the package: their kinds, signatures, doc comments and fields. */
import { join } from 'node:path';
import type { ESTree } from 'rolldown/utils';
import { packageRoot } from '../../base/util/host.ts';
import {
  type Declared,
  declarationsOf,
  docCommentBefore,
  exportedNames,
  type ParsedModule,
  parseModule,
} from './declarations.ts';

export interface PublicExport {
  readonly name: string;
  readonly kind: string;
  readonly signatures: readonly string[];
  /** One for each overload. */
  readonly docComments: readonly string[];
  readonly fields: readonly ExportField[];
}

export interface ExportField {
  /** Ends with `?` if the field is optional. */
  readonly name: string;
  readonly type: string;
  readonly docComment: string;
}

const KINDS: Readonly<Record<string, string>> = {
  ClassDeclaration: 'class',
  ExportAllDeclaration: 'namespace',
  FunctionDeclaration: 'function',
  TSDeclareFunction: 'function',
  TSInterfaceDeclaration: 'interface',
  TSTypeAliasDeclaration: 'type',
  VariableDeclaration: 'constant',
};

export function publicExports(): PublicExport[] {
  const index = parseModule(join(packageRoot(), 'harness', 'index.ts'));
  const exported = exportedNames(index);
  return exported.map((name) => {
    const all = declarationsOf(index, name);
    // callers see the overloads of a function, but not its implementation
    const visible = all.length > 1 ? all.slice(0, -1) : all;
    return {
      name,
      kind: KINDS[all[0]!.node.type]!,
      signatures: visible.flatMap(signatureOf),
      docComments: visible.map(({ module, start }) => docCommentBefore(module, start)),
      fields: fieldsOf(all[0]!, exported),
    };
  });
}

function signatureOf({ module, node }: Declared): string[] {
  const source = (end: number): string[] => [
    module.text
      .slice(node.start, end)
      .replace(/ *\/\*\*[\s\S]*?\*\/\n?/g, '')
      .replace(/^async /, '')
      .replace(/[;\s]+$/, ''),
  ];
  if (node.type === 'FunctionDeclaration') return source(node.body!.start);
  if (node.type === 'TSDeclareFunction' || node.type === 'TSTypeAliasDeclaration') return source(node.end);
  if (node.type === 'TSInterfaceDeclaration' && (node.typeParameters || node.extends.length > 0))
    return source(node.body.start);
  if (node.type === 'ClassDeclaration' && node.superClass) return source(node.body.start);
  return [];
}

/**
 * The public members of an interface or class. Interfaces that are not exported have no section, so their members are listed where
 * they are used: in the interface that extends them, or in the function that takes them.
 */
function fieldsOf({ module, node }: Declared, exported: readonly string[]): ExportField[] {
  const fieldsOfHidden = (names: readonly string[]): ExportField[] =>
    names
      .filter((name) => !exported.includes(name))
      .flatMap((name) => declarationsOf(module, name))
      .flatMap((declared) => fieldsOf(declared, exported));
  if (node.type === 'FunctionDeclaration') return fieldsOfHidden(typeNamesIn(firstParameterType(node)));
  if (node.type === 'ClassDeclaration') return node.body.body.flatMap((member) => fieldOf(module, member));
  if (node.type !== 'TSInterfaceDeclaration') return [];
  const own = node.body.body.flatMap((member) => fieldOf(module, member));
  const inherited = fieldsOfHidden(
    node.extends.flatMap(({ expression }) => (expression.type === 'Identifier' ? [expression.name] : [])),
  );
  return [...own, ...inherited.filter(({ name }) => !own.some((field) => field.name === name))];
}

function firstParameterType({ params: [first] }: ESTree.Function): ESTree.TSType | undefined {
  return first?.type === 'Identifier' ? first.typeAnnotation?.typeAnnotation : undefined;
}

function typeNamesIn(type: ESTree.TSType | undefined): string[] {
  if (type?.type === 'TSIntersectionType') return type.types.flatMap(typeNamesIn);
  return type?.type === 'TSTypeReference' && type.typeName.type === 'Identifier' ? [type.typeName.name] : [];
}

function fieldOf(module: ParsedModule, member: ESTree.ClassElement | ESTree.TSSignature): ExportField[] {
  const docComment = docCommentBefore(module, member.start);
  if (member.type === 'TSCallSignatureDeclaration')
    return [{ name: '()', type: typeText(module, member.start, member.end), docComment }];
  if (!('key' in member) || member.key.type !== 'Identifier') return [];
  if ('accessibility' in member && member.accessibility === 'private') return [];
  const { name } = member.key;
  const kind = member.type === 'MethodDefinition' ? member.kind : undefined;
  // only flatline calls the constructors that have no doc comment
  if (kind === 'constructor' && docComment === '') return [];
  const type = typeText(module, member.key.end, endOfType(member));
  if (kind === 'get') return [{ name, type: type.replace('(): ', ''), docComment }];
  if (member.optional) return [{ name: `${name}?`, type: type.replace(/ \| undefined$/, ''), docComment }];
  return [{ name, type, docComment }];
}

/** On one line, without comments and without the punctuation around the type. */
function typeText({ text }: ParsedModule, start: number, end: number): string {
  return text
    .slice(start, end)
    .replace(/\/\*\*[\s\S]*?\*\//g, '')
    .replace(/\s+/g, ' ')
    .replace(/^\??(: (\| )?)?|;? ?$|(?<=\() |, (?=\))/g, '');
}

/** Leaves out the body of a method and the initial value of a property. */
function endOfType(member: ESTree.Node): number {
  if (member.type === 'MethodDefinition') return member.value.body?.start ?? member.end;
  if (member.type === 'PropertyDefinition') return member.typeAnnotation?.end ?? member.key.end;
  return member.end;
}
