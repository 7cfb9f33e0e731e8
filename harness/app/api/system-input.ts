/** Converts the systems that a caller passes to `run()` to the syntax of `--system`, and finds their rows. */

import { existsSync } from 'node:fs';
import { isAbsolute, relative } from 'node:path';
import type { ESTree } from 'rolldown/utils';
import type { Candidate } from '../../base/model/candidate.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import {
  getPropertyName,
  isIdentifier,
  listSyntaxNodes,
  parseSourceFile,
} from '../../base/util/loading/syntax.ts';
import { isRegExp } from '../../base/util/objects.ts';
import { hasConnectionRole } from '../../catalogue/systems/connection/describe.ts';
import { systems } from '../../catalogue/systems/index.ts';
import { getDefaultSettingValues, type System } from '../../catalogue/systems/model/define.ts';
import { findDefiningFile } from '../../catalogue/systems/model/defining-file.ts';
import { loadSystem } from '../../catalogue/systems/model/load.ts';
import { buildFirstNodeProcesses } from '../../catalogue/systems/run/shared/processes.ts';
import { expandSystemSweep } from '../../catalogue/systems/run/shared/sweep.ts';

/**
 * A real system: a string such as `etcd:election-timeout=1s|2s` or `./my-system.ts`, a member of `systems`, or
 * the imported default export of a file that calls `defineSystem()`.
 */
export type SystemInput = string | System;

/** A system as the caller passed it, and in the syntax of `--system`. */
export interface ResolvedSystemInput {
  readonly given: SystemInput;
  readonly spec: string;
}

const ERROR_LOCATION = 'run(), system';
const TEST_FILE = /\.(test|spec)\.\w+$/;

/** Resolves each system to its name or path. Throws for an object that another process could not load. */
export function resolveSystemInputs(inputs: readonly SystemInput[]): Promise<ResolvedSystemInput[]> {
  return Promise.all(
    inputs.map(async (given) => ({
      given,
      spec: typeof given === 'string' ? given : await findSystemNameOrPath(given),
    })),
  );
}

async function findSystemNameOrPath(system: System): Promise<string> {
  const builtInName = Object.keys(systems).find((name) => systems[name] === system);
  if (builtInName !== undefined) return builtInName;
  if (hasConnectionRole({ ...system }))
    throw new FlatlineError('invalid-value', 'a connection system cannot be passed as an imported module', {
      where: ERROR_LOCATION,
      fix: "pass the path of its file, as in system: './heartbeat.js'",
    });
  const file = findDefiningFile(system);
  if (file !== undefined && isLoadableDefinition(file)) {
    const path = toRelativeSpec(file);
    const { system: exported } = await loadSystem(path, process.cwd());
    if (summarizeSystem(exported) === summarizeSystem(system)) return path;
  }
  throw new FlatlineError('invalid-value', 'flatline cannot find a file that exports this system', {
    where: ERROR_LOCATION,
    fix: 'pass the path of its file, or import it from a file of its own that has: export default defineSystem({ … })',
  });
}

/** Whether a file can be imported for its system. To import the caller's script or test would run it again. */
function isLoadableDefinition(file: string): boolean {
  if (!existsSync(file) || TEST_FILE.test(file)) return false;
  const nodes = listSyntaxNodes(parseSourceFile(file));
  return nodes.some(isDefaultExport) && !nodes.some(isImportOfRun);
}

function isDefaultExport(node: ESTree.Node): boolean {
  if (node.type === 'ExportSpecifier') return isIdentifier(node.exported, 'default');
  if (node.type === 'AssignmentExpression') return getPropertyName(node.left) === 'exports';
  return node.type === 'ExportDefaultDeclaration';
}

function isImportOfRun(node: ESTree.Node): boolean {
  if (node.type !== 'ImportDeclaration' || node.source.value !== 'flatline') return false;
  return node.specifiers.some(
    (specifier) => specifier.type === 'ImportSpecifier' && isIdentifier(specifier.imported, 'run'),
  );
}

function toRelativeSpec(file: string): string {
  const path = relative(process.cwd(), file);
  return isAbsolute(path) || path.startsWith('../') ? path : `./${path}`;
}

/**
 * Returns the parts of a system that tell it from the other systems in its file. Identity cannot do so,
 * because a test runner loads its own copy of the file.
 */
function summarizeSystem(system: System): string {
  // The loader fills in a missing title, and the path by which the file was named.
  const { title: _title, writtenPath: _path, ...fields } = system;
  const processes = system.run && buildFirstNodeProcesses(system, getDefaultSettingValues(system));
  return JSON.stringify([fields, processes], (_key, value: unknown) =>
    isRegExp(value) ? String(value) : value,
  );
}

/**
 * Pairs each system that the caller passed with the labels of its rows. Each configuration of a sweep is also
 * listed alone, as in `etcd:election-timeout=1s`.
 * @param candidates the candidates of one scenario, which are in the order of the inputs
 */
export function listSystemRowLabels(
  inputs: readonly ResolvedSystemInput[],
  candidates: readonly Candidate[],
): [SystemInput, string[]][] {
  const remaining = candidates.filter(({ modelOf }) => modelOf === undefined).map(({ label }) => label);
  return inputs.flatMap(({ given, spec }): [SystemInput, string[]][] => {
    const configurations = expandSystemSweep(spec, ERROR_LOCATION);
    const labels = remaining.splice(0, configurations.length);
    const alone = labels.map((label, i): [string, string[]] => [configurations[i]!, [label]]);
    return [[given, labels], ...alone];
  });
}
