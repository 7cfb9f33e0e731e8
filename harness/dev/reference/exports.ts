/** Describes the exports of the package: their kinds, signatures, doc comments and fields. */
import { join } from 'node:path';
import type { ESTree } from 'rolldown/utils';
import { packageRoot } from '../../base/util/host.ts';
import {
  findDeclarations,
  listExportedNames,
  type ModuleDeclaration,
  type ParsedModule,
  parseModule,
  readDocCommentBefore,
} from './declarations.ts';

export interface PublicExport {
  readonly name: string;
  readonly kind: string;
  readonly signatures: readonly string[];
  /** The doc comment of each overload. Exports without overloads have a single entry. */
  readonly docComments: readonly string[];
  readonly fields: readonly ExportField[];
}

export interface ExportField {
  /** The name of the field, with a trailing `?` if the field is optional. */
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

export function listPublicExports(): PublicExport[] {
  const index = parseModule(join(packageRoot(), 'harness', 'index.ts'));
  const exported = listExportedNames(index);
  return exported.map((name) => {
    const declarations = findDeclarations(index, name);
    // Callers see the overloads of a function, but not its implementation, which is declared last.
    const visible = declarations.length > 1 ? declarations.slice(0, -1) : declarations;
    return {
      name,
      kind: KINDS[declarations[0]!.node.type]!,
      signatures: visible.flatMap(extractSignature),
      docComments: visible.map(({ module, start }) => readDocCommentBefore(module, start)),
      fields: listFields(declarations[0]!, exported),
    };
  });
}

function extractSignature({ module, node }: ModuleDeclaration): string[] {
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
 * Returns the fields to document for an exported interface, class or function. An unexported interface has no
 * section in the reference. Its fields are listed under the interface that extends it, or under the function
 * that takes it.
 */
function listFields({ module, node }: ModuleDeclaration, exported: readonly string[]): ExportField[] {
  const listUnexportedFields = (names: readonly string[]): ExportField[] =>
    names
      .filter((name) => !exported.includes(name))
      .flatMap((name) => findDeclarations(module, name))
      .flatMap((declared) => listFields(declared, exported));
  if (node.type === 'FunctionDeclaration')
    return listUnexportedFields(listTypeNames(firstParameterType(node)));
  if (node.type === 'ClassDeclaration')
    return node.body.body.flatMap((member) => describeField(module, member));
  if (node.type !== 'TSInterfaceDeclaration') return [];
  const ownFields = node.body.body.flatMap((member) => describeField(module, member));
  const inherited = listUnexportedFields(
    node.extends.flatMap(({ expression }) => (expression.type === 'Identifier' ? [expression.name] : [])),
  );
  return [...ownFields, ...inherited.filter(({ name }) => !ownFields.some((field) => field.name === name))];
}

function firstParameterType({ params: [first] }: ESTree.Function): ESTree.TSType | undefined {
  return first?.type === 'Identifier' ? first.typeAnnotation?.typeAnnotation : undefined;
}

function listTypeNames(type: ESTree.TSType | undefined): string[] {
  if (type?.type === 'TSIntersectionType') return type.types.flatMap(listTypeNames);
  return type?.type === 'TSTypeReference' && type.typeName.type === 'Identifier' ? [type.typeName.name] : [];
}

function describeField(
  module: ParsedModule,
  member: ESTree.ClassElement | ESTree.TSSignature,
): ExportField[] {
  const docComment = readDocCommentBefore(module, member.start);
  if (member.type === 'TSCallSignatureDeclaration')
    return [{ name: '()', type: extractTypeText(module, member.start, member.end), docComment }];
  if (!('key' in member) || member.key.type !== 'Identifier') return [];
  if ('accessibility' in member && member.accessibility === 'private') return [];
  const { name } = member.key;
  const kind = member.type === 'MethodDefinition' ? member.kind : undefined;
  // A constructor without a doc comment is internal to flatline.
  if (kind === 'constructor' && docComment === '') return [];
  const type = extractTypeText(module, member.key.end, findTypeEnd(member));
  if (kind === 'get') return [{ name, type: type.replace('(): ', ''), docComment }];
  if (member.optional) return [{ name: `${name}?`, type: type.replace(/ \| undefined$/, ''), docComment }];
  return [{ name, type, docComment }];
}

/** Returns the source of a type on one line, without comments or surrounding punctuation. */
function extractTypeText({ text }: ParsedModule, start: number, end: number): string {
  return text
    .slice(start, end)
    .replace(/\/\*\*[\s\S]*?\*\//g, '')
    .replace(/\s+/g, ' ')
    .replace(/^\??(: (\| )?)?|;? ?$|(?<=\() |, (?=\))/g, '');
}

/** Returns the offset at which a member's type ends, before a method's body or a property's initial value. */
function findTypeEnd(member: ESTree.Node): number {
  if (member.type === 'MethodDefinition') return member.value.body?.start ?? member.end;
  if (member.type === 'PropertyDefinition') return member.typeAnnotation?.end ?? member.key.end;
  return member.end;
}
