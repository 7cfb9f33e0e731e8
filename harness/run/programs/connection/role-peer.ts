/** Imports the built-in peers, which a file with both ends never needs. */

type PeerModule = typeof import('./built-in/index.ts');

let shared: PeerModule | undefined;

/**
 * Virtual time calls this before a trial with the built-in server, whose modules hold no state. Importing them in
 * each virtual process took a fifth of a suite's time.
 */
export async function shareBuiltInServer(): Promise<void> {
  shared ??= await import('./built-in/index.ts');
}

/** A client gets its own instance of `ws`, which keeps a pool of random masks. */
export async function importBuiltInPeer(role: 'server' | 'client'): Promise<PeerModule> {
  return role === 'server' && shared ? shared : import('./built-in/index.ts');
}
