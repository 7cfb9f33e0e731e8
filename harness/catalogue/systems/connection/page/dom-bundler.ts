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
