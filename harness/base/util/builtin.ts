/** Gives access to Node.js built-in modules in code that also runs in a browser, where they do not exist. */
const { process: nodeProcess } = globalThis as { process?: Pick<NodeJS.Process, 'getBuiltinModule'> };

/** `process.getBuiltinModule`, or undefined in a browser. */
export const getNodeBuiltinModule: NodeJS.Process['getBuiltinModule'] | undefined =
  nodeProcess?.getBuiltinModule;
