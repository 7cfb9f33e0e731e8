/**
 * Finds happy-dom, and evaluates a new instance of it for each page. Importing its 600 files takes longer than
 * most trials, so they are bundled once, and the bundle is compiled once in each real process.
 */

import { execFileSync } from 'node:child_process';
import { hash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { compileFunction } from 'node:vm';
import type * as HappyDom from 'happy-dom';
import { userCacheFolder } from '../../../../base/platform/user-folders.ts';
import { FlatlineError } from '../../../../base/util/errors.ts';
import { writeFilesAtomically } from '../../../../base/util/files.ts';
import { childProcessScriptPath } from '../../../../base/util/host.ts';
import { readFileStamp } from '../../../../base/util/loading/bundle-cache.ts';
import { formatAddCommand } from '../../../../base/util/package-manager.ts';

export type DomLibrary = Pick<typeof HappyDom, 'GlobalWindow' | 'PropertySymbol'>;

type Evaluate = (exports: object, require: (id: string) => unknown) => void;

/** The first release in which a page loads no scripts, styles or frames unless it is told to. */
const MIN_MAJOR_VERSION = 21;
/** The modules with which happy-dom could reach the network, the disk or another process. It gets none of them. */
const WITHHELD_MODULES = ['child_process', 'fs', 'http', 'https', 'ws'];
/** The name in stack traces. It is in this folder, whose frames never count as the user's code. */
const BUNDLE_NAME = fileURLToPath(new URL('./happy-dom', import.meta.url));
const BUNDLER_SCRIPT = childProcessScriptPath('dom-bundler', import.meta.url);

const requireBesideFlatline = createRequire(import.meta.url);
const evaluatorsBySystemFile = new Map<string, Evaluate>();

/** Does all the work that needs the disk or another process, which a virtual process cannot do. */
export function prepareDomLibrary(systemFile: string): Evaluate {
  let evaluate = evaluatorsBySystemFile.get(systemFile);
  if (!evaluate) {
    const source = readBundle(findMainFile(systemFile));
    evaluate = compileFunction(source, ['exports', 'require'], { filename: BUNDLE_NAME }) as Evaluate;
    evaluatorsBySystemFile.set(systemFile, evaluate);
  }
  return evaluate;
}

export function evaluateDomLibrary(systemFile: string): DomLibrary {
  const exports = {};
  prepareDomLibrary(systemFile)(exports, (id) =>
    WITHHELD_MODULES.includes(id.replace(/^node:/, '')) ? {} : process.getBuiltinModule(id),
  );
  return exports as DomLibrary;
}

/** Prefers the user's project. An old release there, as for its unit tests, gives way to one beside flatline. */
function findMainFile(systemFile: string): string {
  const installed = [createRequire(systemFile), requireBesideFlatline].flatMap(findInstallation);
  const usable = installed.find(({ version }) => Number.parseInt(version, 10) >= MIN_MAJOR_VERSION);
  if (usable) return usable.mainFile;
  const problem = installed[0]
    ? `happy-dom ${MIN_MAJOR_VERSION} or later, but ${installed[0].version} is installed`
    : 'happy-dom, which is not installed';
  throw new FlatlineError('missing-value', `the browser environment needs ${problem}`, {
    where: systemFile,
    fix: formatAddCommand(`happy-dom@${MIN_MAJOR_VERSION}`, 'devDependencies'),
  });
}

function findInstallation(require: NodeJS.Require): { mainFile: string; version: string }[] {
  try {
    const { version } = require('happy-dom/package.json') as { version: string };
    return [{ mainFile: require.resolve('happy-dom'), version }];
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'MODULE_NOT_FOUND') return [];
    throw error;
  }
}

function readBundle(mainFile: string): string {
  const identity = [mainFile, BUNDLER_SCRIPT].flatMap((file) => [file, readFileStamp(file)]);
  const folder = userCacheFolder('dom');
  const name = `${hash('sha256', identity.join('\n')).slice(0, 32)}.cjs`;
  if (existsSync(join(folder, name))) return readFileSync(join(folder, name), 'utf8');
  // The bundler has its own process, so that its threads and memory never count as a page's.
  const source = execFileSync(process.execPath, [BUNDLER_SCRIPT, mainFile, ...WITHHELD_MODULES], {
    encoding: 'utf8',
    stdio: 'pipe',
    maxBuffer: Number.POSITIVE_INFINITY,
  });
  try {
    writeFilesAtomically(folder, { [name]: source });
  } catch {
    // Without a cache, each real process builds its own bundle.
  }
  return source;
}
