/** Writes the file of a connection system for a module of the user's, who must confirm every guess in it. */
import { basename, extname, isAbsolute, relative, resolve } from 'node:path';
import { formatOpenStep } from '../../../../catalogue/systems/connection/unfinished.ts';
import {
  type ModuleExport,
  type PublicMethods,
  type RequiredParameters,
  readModuleOutline,
} from './outline.ts';

const START_METHODS = ['connect', 'start', 'open', 'listen', 'init', 'initialize'];
const STOP_METHODS = ['disconnect', 'close', 'stop', 'destroy', 'dispose'];
const START_FUNCTION = /connect|start|socket|client|subscribe/i;
const HOOK_NAME = /^use[A-Z]/;
const URL_PARAMETER = /url|uri|endpoint|address/i;
/** The file itself needs these names. */
const TAKEN_NAMES = ['client', 'server', 'environment', 'instance', 'root', 'createElement', 'createRoot'];
/** Keeps the import on one line. */
const MAX_IMPORTED_NAMES = 5;

const ENVIRONMENT_LINES = [
  formatOpenStep('if this code runs in a browser, uncomment the next line.'),
  "// export const environment = 'browser';",
  '',
];

/** An export under the name that it has in the new file. */
interface ImportedExport extends ModuleExport {
  readonly binding: string;
}

/** @param folder where the new file will be */
export function renderSystemFile(module: string, folder: string): string {
  const outline = readModuleOutline(module);
  const role = outline.hasServerCode ? 'server' : 'client';
  const specifier = toImportSpecifier(module, folder);
  const imported = outline.exports
    .toSorted((a, b) => rankAsStart(a) - rankAsStart(b))
    .slice(0, MAX_IMPORTED_NAMES)
    .map((found) => ({ ...found, binding: chooseBinding(found, module) }));
  const start = imported.find(
    ({ value, hasServerCode }) => value.kind !== 'other' && (role === 'client' || hasServerCode),
  );
  const environment = role === 'client' ? ENVIRONMENT_LINES : [];
  const lines = start
    ? [...renderImports(imported, start, specifier), '', ...environment, ...renderStart(role, start)]
    : [
        ...environment,
        formatOpenStep(`check that importing the module starts your ${role}; otherwise start it here.`),
        ...renderImportAsStart(role, specifier),
      ];
  return `${lines.join('\n')}\n`;
}

/** The lowest rank is the likeliest way to start the module. */
function rankAsStart(found: ModuleExport): number {
  const { value, localName = '' } = found;
  if (value.kind === 'other') return 6;
  if (value.kind === 'function') {
    if (isHook(found)) return 2;
    return START_FUNCTION.test(localName) ? 3 : 5;
  }
  if (findMethod(value.methods, START_METHODS) === undefined) return 4;
  return value.kind === 'instance' ? 0 : 1;
}

function isHook({ value, localName = '' }: ModuleExport): boolean {
  return value.kind === 'function' && HOOK_NAME.test(localName);
}

function findMethod(methods: PublicMethods, names: readonly string[]): string | undefined {
  return names.find((name) => methods.has(name));
}

function toImportSpecifier(module: string, folder: string): string {
  const path = relative(folder, resolve(module)).replaceAll('\\', '/');
  const explicit = path.startsWith('../') || isAbsolute(path) ? path : `./${path}`;
  // An import is a URL.
  return `'${explicit.replace(/[%#?'\n\r]/g, (mark) => `%${Buffer.from(mark).toString('hex')}`)}'`;
}

function chooseBinding({ name, localName }: ModuleExport, module: string): string {
  const fromFile = `${basename(module, extname(module)).replace(/^[^a-z]+|\W/gi, '')}Default`;
  const wanted = name === 'default' ? (localName ?? fromFile) : name;
  return TAKEN_NAMES.includes(wanted) ? `${wanted}OfModule` : wanted;
}

function renderImports(
  imported: readonly ImportedExport[],
  start: ImportedExport,
  specifier: string,
): string[] {
  // A module may export one value both by its name and as the default.
  const distinct = imported.filter(
    (found) => found === imported.find(({ binding }) => binding === found.binding),
  );
  const defaults = distinct.filter(({ name }) => name === 'default').map(({ binding }) => binding);
  const named = distinct
    .filter(({ name }) => name !== 'default')
    .map(({ name, binding }) => (name === binding ? name : `${name} as ${binding}`));
  const clauses = named.length > 0 ? [...defaults, `{ ${named.join(', ')} }`] : defaults;
  const ofReact = [
    "import { createElement } from 'react';",
    "import { createRoot } from 'react-dom/client';",
  ];
  return [...(isHook(start) ? ofReact : []), `import ${clauses.join(', ')} from ${specifier};`];
}

function renderStart(role: 'server' | 'client', start: ImportedExport): string[] {
  return [
    formatOpenStep(`check that this starts your ${role} as your application does.`),
    `export ${role === 'server' ? 'async ' : ''}function ${role}(${role === 'client' ? '{ offer }' : ''}) {`,
    ...renderStatements(start, role).map((statement) => `  ${statement}`),
    '}',
  ];
}

function renderImportAsStart(role: 'server' | 'client', specifier: string): string[] {
  if (role === 'server') return [`export const server = () => import(${specifier});`];
  const statements = [`await import(${specifier});`, ...renderOffer("send('hello')")];
  return [
    'export async function client({ offer }) {',
    ...statements.map((statement) => `  ${statement}`),
    '}',
  ];
}

function renderOffer(example: string): string[] {
  return [
    formatOpenStep(
      'offer what your application usually does, such as sending a message, and any Retry button.',
    ),
    `// offer({ send: () => ${example} });`,
  ];
}

function renderStatements(start: ImportedExport, role: 'server' | 'client'): string[] {
  const { binding, value } = start;
  const wait = role === 'server' ? 'await ' : '';
  const offer = (example: string): string[] => (role === 'client' ? renderOffer(example) : []);
  const noStop = '// To test a shutdown too, return a function that stops it.';
  if (value.kind === 'other') return [];
  if (value.kind === 'function') {
    const call = renderCall(binding, value.parameters);
    if (!isHook(start)) return [`${wait}${call};`, ...offer("send('hello')"), noStop];
    return [
      "const root = createRoot(document.createElement('div'));",
      `root.render(createElement(() => void ${call}));`,
      ...offer("send('hello')"),
      'return () => root.unmount();',
    ];
  }
  const instance = value.kind === 'class' ? 'instance' : binding;
  const callMethod = (names: readonly string[]): string | undefined => {
    const name = findMethod(value.methods, names);
    return name && renderCall(`${instance}.${name}`, value.methods.get(name)!);
  };
  const starting = callMethod(START_METHODS);
  const stopping = callMethod(STOP_METHODS);
  return [
    ...(value.kind === 'class' ? [`const instance = new ${renderCall(binding, value.parameters)};`] : []),
    ...(starting ? [`${wait}${starting};`] : []),
    ...offer(`${instance}.send('hello')`),
    stopping ? `return () => ${stopping};` : noStop,
  ];
}

function renderCall(callee: string, parameters: RequiredParameters): string {
  return `${callee}(${parameters.map(renderArgument).join(', ')})`;
}

/** flatline redirects any URL and any port, so examples will do. */
function renderArgument(parameter: string): string {
  if (URL_PARAMETER.test(parameter)) return "'wss://example.com/live'";
  return parameter === 'port' ? '3000' : `/* ${parameter} */ undefined`;
}
