/**
 * The TypeScript compiler and the type-aware linter are Go programs. With one thread and rarer garbage
 * collection, they need about 40 % less CPU time, and other work uses the other cores.
 */
export const THRIFTY_GO_RUNTIME: Readonly<Record<string, string>> = { GOMAXPROCS: '1', GOGC: '400' };
