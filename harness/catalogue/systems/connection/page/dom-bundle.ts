/** happy-dom as one script. The package includes it, and the sources bundle it on first use. */
import { execFileSync } from 'node:child_process';
import { hash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { writeFilesAtomically } from '../../../../base/util/files.ts';
import { childProcessScriptPath, packageRoot } from '../../../../base/util/host.ts';
import { runAsLoader } from '../../../../base/util/loading/import-bundle.ts';

interface DomBundle {
  readonly code: string;
  /** The paths of the bundled files. */
  readonly moduleIds: readonly string[];
}

export const DOM_BUNDLE_FILE = 'happy-dom.cjs';
/** The modules with which happy-dom could reach the network, the disk or another process. It gets none of them. */
export const WITHHELD_MODULES: readonly string[] = ['child_process', 'fs', 'http', 'https', 'ws'];
const BUNDLER_SCRIPT = childProcessScriptPath('dom-bundler', import.meta.url);

const requireBesideFlatline = createRequire(import.meta.url);

export function readDomBundle(): string {
  if (import.meta.filename.endsWith('.ts')) return runAsLoader(readDevelopmentBundle);
  return readFileSync(new URL(`../../../../../packages/${DOM_BUNDLE_FILE}`, import.meta.url), 'utf8');
}

/** The bundler has its own process, so that its threads and memory never count as a page's. */
export function bundleDomLibrary(): DomBundle {
  const mainFile = requireBesideFlatline.resolve('happy-dom');
  const printed = execFileSync(process.execPath, [BUNDLER_SCRIPT, mainFile, ...WITHHELD_MODULES], {
    encoding: 'utf8',
    stdio: 'pipe',
    maxBuffer: Number.POSITIVE_INFINITY,
  });
  return JSON.parse(printed) as DomBundle;
}

/** The cache is one file, whose first line identifies what it was made from. */
function readDevelopmentBundle(): string {
  const inputs = [requireBesideFlatline.resolve('happy-dom/package.json'), BUNDLER_SCRIPT];
  const identity = [...inputs.map((file) => readFileSync(file, 'utf8')), ...WITHHELD_MODULES];
  const firstLine = `// ${hash('sha256', identity.join('\n'))}\n`;
  const folder = join(packageRoot(), 'node_modules', '.cache', 'flatline');
  const path = join(folder, DOM_BUNDLE_FILE);
  const cached = existsSync(path) ? readFileSync(path, 'utf8') : '';
  if (cached.startsWith(firstLine)) return cached;
  const code = firstLine + bundleDomLibrary().code;
  try {
    writeFilesAtomically(folder, { [DOM_BUNDLE_FILE]: code });
  } catch {
    // Without a cache, each real process builds its own bundle.
  }
  return code;
}
