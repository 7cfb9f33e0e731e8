/** Decides which file an import means, and whether it joins the bundle or is left to Node.js. */

import { existsSync, readFileSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { dirname, isAbsolute, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { InputOptions, Plugin, ResolveIdResult } from 'rolldown';
import { ResolverFactory } from 'rolldown/experimental';
import { parseSync } from 'rolldown/utils';
import { formatAddCommand } from '../package-manager.ts';
import { type BundleRequest, type CompileProblem, OPTIONS_EXPORT, SCOPE_NAME } from './bundle.ts';
import { isInModulePackage } from './commonjs-projects.ts';
import { type Compilation, findTextPosition, isInInstalledPackage } from './compilation.ts';
import { findOwningConfig, isCompiledToCommonJs, listNearbyConfigs } from './project-config.ts';

const EXTENSIONS = ['.tsx', '.ts', '.jsx', '.js', '.mjs', '.mts', '.cjs', '.cts', '.json'];
const EXTENSION_ALIASES = {
  '.js': ['.js', '.ts', '.tsx', '.jsx'],
  '.jsx': ['.jsx', '.tsx'],
  '.mjs': ['.mjs', '.mts'],
  '.cjs': ['.cjs', '.cts'],
};
const PACKAGE_NAME = /^(?:@[\w.-]+\/)?\w[\w.-]*(?=\/|$)/;
const PREFIX = '\0flatline-import:';
/** Rolldown supplies the helpers that its own output imports. */
const HELPER_PACKAGE = '@oxc-project/runtime/';

export function getResolveOptions(target: BundleRequest['target']): NonNullable<InputOptions['resolve']> {
  const common = { extensions: EXTENSIONS, extensionAlias: EXTENSION_ALIASES };
  if (target === 'node') return { ...common, mainFields: ['main', 'module'] };
  return { ...common, conditionNames: ['browser', 'module', 'production'] };
}

export function createResolvePlugin(compilation: Compilation): Plugin {
  const { request, options, entry, problems } = compilation;
  const isForNode = request.target === 'node';
  const paths = new PathMappings(compilation);
  const sources = new Map<string, string>();
  const generate = (name: string, source: string): string => {
    sources.set(`${PREFIX}${name}.js`, source);
    return `${PREFIX}${name}.js`;
  };
  const leaveToNode = (path: string, isRequired: boolean): ResolveIdResult => {
    if (!isRequired && isBuiltin(path)) return { id: path, external: true };
    if (!isRequired && isEsModule(path)) return { id: pathToFileURL(path).href, external: 'absolute' };
    // Unlike an import, this also finds the exports that Node.js cannot see in the source.
    return generate(path, `module.exports = ${SCOPE_NAME}.require(${JSON.stringify(path)});`);
  };
  return {
    name: 'resolve-imports',
    async resolveId(written, importer, { kind, custom }) {
      if (importer === undefined || !isAbsolute(importer) || written.startsWith(HELPER_PACKAGE))
        return undefined;
      const specifier = applyAlias(written, options.alias);
      if (specifier === false) return generate('empty', 'module.exports = {};');
      const isRequired = kind === 'require-call';
      if (specifier === 'flatline') return { id: specifier, external: true };

      const isOwn = !isInInstalledPackage(importer);
      // `require` can find other exports than `import`, in a package and in a built-in module.
      const asRequired = isRequired || (isForNode && isOwn && isCompiledToCommonJs(importer));
      if (isForNode && isBuiltin(specifier)) return leaveToNode(specifier, asRequired);

      const resolveFrom = (path: string, from: string) =>
        this.resolve(path, from, { kind: asRequired ? 'require-call' : kind });
      const isBare = !specifier.startsWith('.') && !isAbsolute(specifier);
      const mapped = isOwn && isBare ? paths.findInOwnProject(specifier, importer) : undefined;
      let resolved = await resolveFrom(mapped ?? specifier, importer);
      if (!resolved && specifier !== written) resolved = await resolveFrom(specifier, entry);
      const nearby =
        !resolved && isOwn && isBare ? paths.findInNearbyProjects(specifier, importer) : undefined;
      if (nearby !== undefined) resolved = await resolveFrom(nearby, importer);

      if (resolved && !resolved.external)
        return isForNode && isLoadedByNode(resolved.id) ? leaveToNode(resolved.id, isRequired) : resolved;
      if (custom?.['isOptional']) return undefined;
      if (isBuiltin(specifier))
        return isOwn
          ? generate(specifier, refuseBuiltin(specifier))
          : generate('empty', 'module.exports = {};');
      // The code may expect this call to fail, or never make it.
      if (isRequired || (kind === 'dynamic-import' && !isOwn))
        return generate(`missing ${written}`, throwNotFound(written));
      problems.push(describeMissingImport(written, specifier, importer));
      return generate('empty', 'module.exports = {};');
    },
    load: { filter: { id: /^\0flatline-import:/ }, handler: (id) => sources.get(id) },
  };
}

/** Returns false if the source of an imported file shows that it has no export of that name. */
export function mayModuleExport(importer: string, specifier: string, name: string): boolean {
  const resolver = new ResolverFactory({ extensions: EXTENSIONS, extensionAlias: EXTENSION_ALIASES });
  const { path } = resolver.sync(dirname(importer), specifier);
  if (path === undefined) return true;
  const { hasModuleSyntax, staticExports } = parseSync(path, readFileSync(path, 'utf8')).module;
  const names = staticExports.flatMap(({ entries }) => entries.map(({ exportName }) => exportName));
  return !hasModuleSyntax || names.some((exported) => exported.name === name || exported.kind === 'None');
}

function applyAlias(specifier: string, alias: Compilation['options']['alias']): string | false {
  const [name] = Object.keys(alias)
    .filter((key) => specifier === key || specifier.startsWith(key.endsWith('/') ? key : `${key}/`))
    .sort((a, b) => b.length - a.length);
  if (name === undefined) return specifier;
  const target = alias[name]!;
  return target && target + specifier.slice(name.replace(/\/$/, '').length);
}

/** Applies the `paths` and the `baseUrl` of projects. */
class PathMappings {
  readonly #resolvers = new Map<string, ResolverFactory>();
  readonly #compilation: Compilation;

  constructor(compilation: Compilation) {
    this.#compilation = compilation;
  }

  findInOwnProject(specifier: string, importer: string): string | undefined {
    const config = findOwningConfig(importer)?.files[0];
    return config === undefined ? undefined : this.#find(specifier, config);
  }

  /** The file that is written for flatline often lies outside of what the project includes. */
  findInNearbyProjects(specifier: string, importer: string): string | undefined {
    return listNearbyConfigs(importer)
      .map((config) => this.#find(specifier, config))
      .find((path) => path !== undefined);
  }

  #find(specifier: string, configFile: string): string | undefined {
    this.#compilation.noteInput(configFile);
    if (!this.#resolvers.has(configFile)) {
      const resolver = new ResolverFactory({
        tsconfig: { configFile },
        extensions: EXTENSIONS,
        extensionAlias: EXTENSION_ALIASES,
        // Packages are left to Rolldown, which knows the conditions of the import.
        modules: [],
        exportsFields: [],
        importsFields: [],
        nodePath: false,
      });
      this.#resolvers.set(configFile, resolver);
    }
    const { path } = this.#resolvers.get(configFile)!.sync(dirname(configFile), specifier);
    // Such a mapping only chooses the types of a package.
    return path === undefined || isInInstalledPackage(path) || path.endsWith('.d.ts') ? undefined : path;
  }
}

function isLoadedByNode(path: string): boolean {
  return path.endsWith('.node') || (isInInstalledPackage(path) && /\.[cm]?js$/.test(path));
}

function isEsModule(path: string): boolean {
  return path.endsWith('.mjs') || (path.endsWith('.js') && isInModulePackage(path));
}

/** As in Vite, a page may import a module of Node.js as long as it does not use it. */
function refuseBuiltin(name: string): string {
  const message = `${name} is a module of Node.js, which a browser does not have`;
  return `module.exports = Object.create(new Proxy({}, {
    get(object, key) {
      if (key in object || typeof key === 'symbol' || key === '__esModule' || key === 'then') return object[key];
      throw new Error(${JSON.stringify(message)});
    },
  }));`;
}

function throwNotFound(name: string): string {
  const message = JSON.stringify(`Cannot find module '${name}'`);
  return `module.exports = {}; throw Object.assign(new Error(${message}), { code: 'MODULE_NOT_FOUND' });`;
}

function describeMissingImport(written: string, specifier: string, file: string): CompileProblem {
  const position = findTextPosition(file, [`'${written}'`, `"${written}"`]);
  const describe = (message: string, fix: string): CompileProblem => ({ message, file, position, fix });
  const addAlias = `export const ${OPTIONS_EXPORT} = { alias: { … } }`;
  const notFound = `Cannot find module '${written}'`;
  if (specifier !== written) return describe(notFound, `correct its alias, which leads to ${specifier}`);
  if (written.startsWith('.') || isAbsolute(written))
    return describe(notFound, 'correct the path, or run the step of your build that generates the file');
  if (matchesPathMapping(written, file))
    return describe(
      notFound,
      'correct the path, which matches "paths" of tsconfig.json but leads to no file',
    );
  const name = PACKAGE_NAME.exec(written)?.[0];
  if (name === undefined)
    return describe(notFound, `add it to "paths" of tsconfig.json, or add to your file: ${addAlias}`);
  if (isPackageInstalled(name, file))
    return describe(
      `the package ${name} has no file for '${written}'`,
      `correct the import, build the package, or lead it to its source with: ${addAlias}`,
    );
  return describe(
    `Cannot find package '${name}'`,
    `install the package: ${formatAddCommand(name, 'dependencies')}`,
  );
}

function matchesPathMapping(specifier: string, file: string): boolean {
  return Object.keys(findOwningConfig(file)?.compilerOptions.paths ?? {}).some((pattern) => {
    const [prefix = ''] = pattern.split('*');
    return pattern === specifier || (prefix !== '' && prefix !== pattern && specifier.startsWith(prefix));
  });
}

function isPackageInstalled(name: string, path: string): boolean {
  const folder = dirname(path);
  return (
    folder !== path && (existsSync(join(folder, 'node_modules', name)) || isPackageInstalled(name, folder))
  );
}
