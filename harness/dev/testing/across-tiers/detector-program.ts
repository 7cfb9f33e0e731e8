import { chmodSync } from 'node:fs';
import { join } from 'node:path';
import { createTestFolder, writeTestFiles } from '../projects.ts';

/**
 * Creates a directory with the program `mine`, which counts its heartbeats in the file `count`.
 * @param respond JavaScript for the response to `request`, as text or an object. `peer` holds the state.
 */
export function createProgramFolder(
  description: object,
  respond: string,
  files: Record<string, string> = {},
): string {
  const cwd = createTestFolder();
  const source = `#!${process.execPath}
const fs = require('node:fs');
const count = fs.openSync(${JSON.stringify(join(cwd, 'count'))}, 'a');
const peers = {};
require('node:readline').createInterface({ input: process.stdin }).on('line', (line) => {
  const request = JSON.parse(line);
  const peer = (peers[request.peer] ??= request);
  if ('at' in request) fs.writeSync(count, '.');
  const response = request.flatline ? ${JSON.stringify({ name: 'mine', ...description })} : request.params ? {} : ${respond};
  fs.writeSync(1, (typeof response === 'string' ? response : JSON.stringify(response)) + '\\n');
});
`;
  writeTestFiles(cwd, { mine: source, ...files });
  chmodSync(join(cwd, 'mine'), 0o755);
  return cwd;
}
