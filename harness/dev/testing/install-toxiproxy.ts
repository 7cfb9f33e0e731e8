/**
 * A Vitest global setup that installs Toxiproxy while the unit tests run. The first installation takes
 * minutes, which is longer than the live tests wait.
 */
import { provisionToxiproxy } from '../../run/cluster/live/toxiproxy/install.ts';

let installed: Promise<unknown> | undefined;

export function setup(): void {
  // Ignore a failure here, because the test that needs Toxiproxy reports the reason.
  installed = provisionToxiproxy(() => undefined).catch(() => undefined);
}

export async function teardown(): Promise<void> {
  await installed;
}
