/**
 * Bundles the site's scripts. They are classic scripts, because browsers do not load modules from file: URLs.
 */
import { readdirSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { gzipSync } from 'node:zlib';
import { type InputOptions, type OutputChunk, type OutputOptions, type Plugin, rolldown } from 'rolldown';
import { packageRoot } from '../../base/util/host.ts';
import { createChunkJoiner, type JoinedChunkScript } from './chunks.ts';
import { createModuleCopyPlugin, MODULE_COPY_SUFFIX } from './copies.ts';
import { stripReferenceTextsPlugin } from './reference-texts.ts';
import { stripZodPlugin } from './small-zod.ts';
import { findWorkerStandIn, WORKER_NODE_SHIM_PATH } from './worker-bundle.ts';

export interface BundledSiteScript {
  readonly name: string;
  readonly code: string;
  /** The size of the script after gzip. */
  readonly bytes: number;
  /** The paths of the source files that contribute code to the script. */
  readonly modules: readonly string[];
}

/** The global variable through which shared.js exposes its exports. */
const SHARED_GLOBAL = 'flatline';
export const TUTORIAL_LAB_FOLDER: string = join(packageRoot(), 'docs/learn/lab');
/** The modules that page scripts take from shared.js instead of bundling their own copy. */
const SHARED_MODULES = ['shared', 'detectors', 'draw', 'no-break', 'playground', 'ui']
  .map((name) => join(TUTORIAL_LAB_FOLDER, `${name}.ts`))
  .concat(join(packageRoot(), 'harness/run/lab.ts'));

/**
 * Bundles shared.js, the scripts that load on demand, and a script for each `.page.ts` file in
 * docs/learn/lab/.
 */
export async function bundleSite(): Promise<BundledSiteScript[]> {
  const pages = readdirSync(TUTORIAL_LAB_FOLDER).filter((name) => name.endsWith('.page.ts'));
  return [
    ...(await bundleEngine()),
    // The trace reader is large, so it is a separate script that pages load on demand.
    await bundleScript(join(TUTORIAL_LAB_FOLDER, 'recording.ts'), {}, { name: 'flatlineRecording' }),
    ...(await Promise.all(pages.map((name) => bundlePage(join(TUTORIAL_LAB_FOLDER, name))))),
  ];
}

const PAGE_NODE = join(TUTORIAL_LAB_FOLDER, 'page-node.ts');
/** The modules that read a trace file, which a page holds in memory. */
const TRACE_READER_MODULES = ['decode', 'format', 'read'].map((name) =>
  join(packageRoot(), `harness/trace/${name}.ts`),
);
/**
 * Gives the trace reader browser stand-ins for Node's modules. Elsewhere, only code that no page runs may use
 * Node's modules, so the build fails unless tree shaking removes their imports.
 */
const withoutNode: Plugin = {
  name: 'without-node',
  resolveId(id, importer = '') {
    if (!id.startsWith('node:')) return undefined;
    return TRACE_READER_MODULES.includes(importer) ? PAGE_NODE : { id, external: true };
  },
  renderChunk(code, { name, imports }) {
    // `imports` also lists removed imports. One that remains has a variable, such as `node_fs`.
    const needed = imports.filter((id) => id.startsWith('node:') && code.includes(id.replace(/\W/g, '_')));
    if (needed.length > 0) this.error(`the script ${name} needs ${needed.join(', ')}, which browsers lack`);
  },
};

/** Page scripts that do not need the simulator, and therefore work without shared.js. */
export const STANDALONE_PAGE_SCRIPTS: readonly string[] = [
  'page.js',
  'standings.js',
  'systems.js',
  'choose-a-timeout.js',
];

function bundlePage(entry: string): Promise<BundledSiteScript> {
  if (STANDALONE_PAGE_SCRIPTS.includes(scriptName(entry))) return bundleScript(entry, {}, {});
  return bundleScript(
    entry,
    { external: (id, importer) => SHARED_MODULES.includes(importer ? resolve(importer, '..', id) : id) },
    { globals: () => SHARED_GLOBAL },
  );
}

/** Bundles shared.js together with patterns.js and checker.js, which reuse its modules and load on demand. */
async function bundleEngine(): Promise<BundledSiteScript[]> {
  const entry = join(TUTORIAL_LAB_FOLDER, 'shared.ts');
  const { modules } = await bundleScript(entry, {}, { name: SHARED_GLOBAL });
  // Do not share the scoring modules. shared.js uses little of their code, and sharing them would pull all
  // the statistics into it.
  const reused = modules.filter((path) => !path.startsWith(join(packageRoot(), 'harness/judge/scoring')));
  const input = {
    shared: entry,
    patterns: join(TUTORIAL_LAB_FOLDER, 'patterns.ts') + MODULE_COPY_SUFFIX,
    checker: join(TUTORIAL_LAB_FOLDER, 'checker.ts') + MODULE_COPY_SUFFIX,
  };
  const plugins = [
    createModuleCopyPlugin(reused, findWorkerStandIn),
    stripZodPlugin,
    stripReferenceTextsPlugin,
    withoutNode,
  ];
  const chunks = await buildChunks(
    // A stand-in can replace both a static and a dynamic import.
    { input, plugins, checks: { ineffectiveDynamicImport: false } },
    { format: 'cjs' },
    { process: [WORKER_NODE_SHIM_PATH, 'workerProcess'] },
  );
  const joiner = createChunkJoiner(chunks);
  return [
    describeScript('shared.js', joiner.shared('shared.js', SHARED_GLOBAL)),
    describeScript('patterns.js', joiner.forPage('patterns.js', 'flatlinePatterns')),
    describeScript('checker.js', joiner.forWorker('checker.js', 'flatlineChecker')),
  ];
}

const scriptName = (input: string): string => `${basename(input).replace(/(\.page)?\.ts$/, '')}.js`;

/** Bundles one script. Throws if it imports a missing export, or needs a module of Node.js. */
export async function bundleScript(
  input: string,
  options: InputOptions,
  output: OutputOptions,
): Promise<BundledSiteScript> {
  const chunks = await buildChunks({ input, ...options }, { format: 'iife', ...output });
  return describeScript(scriptName(input), { code: chunks[0]!.code, chunks });
}

async function buildChunks(
  options: InputOptions,
  output: OutputOptions,
  inject: Record<string, [string, string]> = {},
): Promise<OutputChunk[]> {
  const build = await rolldown({
    platform: 'browser',
    treeshake: { moduleSideEffects: false },
    plugins: [withoutNode],
    transform: {
      inject: { Buffer: [PAGE_NODE, 'PageBuffer'], Temporal: [PAGE_NODE, 'pageTemporal'], ...inject },
      define: {
        // Only the code that locates an error in a source file reads this URL, so a placeholder is enough.
        'import.meta.url': '"file:///"',
        // Commands are quoted for a POSIX shell, whatever the reader's operating system.
        'process.platform': '"linux"',
        // A page runs in a single thread, so it needs no shared memory.
        SharedArrayBuffer: 'ArrayBuffer',
      },
    },
    ...options,
  });
  const { output: files } = await build.generate({ minify: true, ...output });
  await build.close();
  return files.filter((file) => file.type === 'chunk');
}

function describeScript(name: string, { code, chunks }: JoinedChunkScript): BundledSiteScript {
  const modules = chunks.flatMap((chunk) => Object.entries(chunk.modules));
  return {
    name,
    code,
    bytes: gzipSync(code, { level: 9 }).length,
    modules: modules
      .filter(([, { renderedLength }]) => renderedLength > 0)
      .map(([path]) => path.replace(MODULE_COPY_SUFFIX, '')),
  };
}
