/** What the rules on reconnecting share with the code that runs their trials. */
import type { Ms } from '../model/cluster.ts';

/** Measured in Chromium 156, against a peer that never answers. */
export const MAX_BROWSER_HANDSHAKE_MS: Ms = 240_000;
