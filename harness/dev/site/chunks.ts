/**
 * Joins the bundler's chunks into classic scripts, so that no script repeats code from shared.js. Each chunk
 * becomes a function. A page opened from a file: URL can start a worker only from source text, and the only
 * source text that it can read is that of a function.
 */
import type { OutputChunk } from 'rolldown';

/** A script's code and the chunks that it contains. */
export interface JoinedChunkScript {
  readonly code: string;
  readonly chunks: readonly OutputChunk[];
}

/** The global variable in which shared.js stores its chunks. */
const CHUNKS_GLOBAL = 'flatlineChunks';
/**
 * The source of a minimal CommonJS loader. The loader runs the entry chunk and each chunk that it requires
 * once, and returns the exports of the entry chunk.
 */
const LOADER_SOURCE =
  '((chunks,first)=>{const done={},need=name=>(done[name]||chunks[name](done[name]={},need),done[name]);return need(first)})';

const chunkKey = ({ fileName }: OutputChunk): string => JSON.stringify(`./${fileName}`);
const wrapAsFunctions = (chunks: readonly OutputChunk[]): string =>
  chunks.map((chunk) => `${chunkKey(chunk)}:function(exports,require){${chunk.code}\n}`).join(',');

/** Returns an entry chunk and all chunks that it imports, directly or indirectly. */
function collectDependencies(entry: OutputChunk, allChunks: readonly OutputChunk[]): OutputChunk[] {
  const needed = new Set([entry]);
  for (const { imports } of needed)
    for (const chunk of allChunks) if (imports.includes(chunk.fileName)) needed.add(chunk);
  return [...needed];
}

/**
 * Returns builders for the three kinds of script: shared.js, a page script and a worker script. Each script
 * assigns its result to the given global variable.
 */
export function createChunkJoiner(
  allChunks: readonly OutputChunk[],
): Record<'shared' | 'forPage' | 'forWorker', (name: string, variable: string) => JoinedChunkScript> {
  const findEntry = (name: string): OutputChunk => allChunks.find(({ fileName }) => fileName === name)!;
  const shared = collectDependencies(findEntry('shared.js'), allChunks);
  const addedBy = (name: string): OutputChunk[] =>
    collectDependencies(findEntry(name), allChunks).filter((chunk) => !shared.includes(chunk));
  const withShared = (name: string): string => `{...${CHUNKS_GLOBAL},${wrapAsFunctions(addedBy(name))}}`;
  return {
    shared: (name, variable) => ({
      chunks: shared,
      code: `var ${CHUNKS_GLOBAL}={${wrapAsFunctions(shared)}},${variable}=${LOADER_SOURCE}(${CHUNKS_GLOBAL},${chunkKey(findEntry(name))});`,
    }),
    forPage: (name, variable) => ({
      chunks: addedBy(name),
      code: `var ${variable}=${LOADER_SOURCE}(${withShared(name)},${chunkKey(findEntry(name))});`,
    }),
    // For a worker script, the global variable holds the worker's complete source text instead of its
    // exports.
    forWorker(name, variable) {
      const asText = `Object.entries(${withShared(name)}).map(([name,chunk])=>JSON.stringify(name)+":"+chunk)`;
      const before = JSON.stringify(`${LOADER_SOURCE}({`);
      const after = JSON.stringify(`},${chunkKey(findEntry(name))})`);
      return { chunks: addedBy(name), code: `var ${variable}=${before}+${asText}.join()+${after};` };
    },
  };
}
