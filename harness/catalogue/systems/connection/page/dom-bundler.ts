/**
 * The entry point of the process that bundles happy-dom, and prints a `DomBundle`. Its arguments are the main
 * file of happy-dom and the modules to leave out. The package has the result instead of this file.
 */
import { dirname, join } from 'node:path';
import { rolldown } from 'rolldown';

const [mainFile = '', ...external] = process.argv.slice(2);
const entry = join(dirname(mainFile), 'flatline-entry.js');
const ENTRY_SOURCE = `
  export { default as GlobalWindow } from './window/GlobalWindow.js';
  export { default as EventTarget } from './event/EventTarget.js';
  export * as PropertySymbol from './PropertySymbol.js';
`;
/** Deleting a property that is not the newest makes V8 store an object as a hash table. */
const HASH_TABLE_FIELD = '#isHashTable = (this.a = this.b = 0, delete this.a, delete this.b);';

const build = await rolldown({
  input: entry,
  platform: 'node',
  external,
  tsconfig: false,
  logLevel: 'silent',
  plugins: [
    {
      name: 'entry',
      resolveId: (id) => (id === entry ? id : undefined),
      load: (id) => (id === entry ? ENTRY_SOURCE : undefined),
    },
    {
      // Building the sets of public suffixes took a third of each evaluation. Only the domains of cookies need them.
      name: 'omit-public-suffixes',
      transform: {
        filter: { id: /PublicSuffixList\.js$/ },
        handler: (code) => code.replace(/new Set\(\[[^\]]*\]\)/g, 'new Set()'),
      },
    },
    {
      // V8 would create a hidden class for each of a window's hundreds of properties, which doubled its cost.
      name: 'store-window-as-hash-table',
      transform: {
        filter: { id: /BrowserWindow\.js$/ },
        handler: (code) => code.replace(/class BrowserWindow extends \w+ \{/, `$& ${HASH_TABLE_FIELD}`),
      },
    },
  ],
});
const { output } = await build.generate({
  format: 'cjs',
  strict: true,
  comments: false,
  codeSplitting: false,
});
await build.close();
const [{ code, moduleIds }] = output;
process.stdout.write(JSON.stringify({ code, moduleIds }));
