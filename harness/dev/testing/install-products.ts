/**
 * A Vitest global setup that installs the real systems for the long tests, one at a time, while other tests
 * run.
 */
import { systems } from '../../catalogue/systems/index.ts';
import { findOrInstallPrograms, listRequiredPrograms } from '../../run/cluster/real/install.ts';

/**
 * The real systems that the long tests start, in two groups. Each group has its own test file, so that the
 * groups can run in parallel.
 */
export const TESTED_SYSTEM_GROUPS = {
  small: ['memberlist', 'etcd', 'mongodb'],
  java: ['pekko', 'zookeeper', 'kafka:broker'],
} as const;

export function setup(): void {
  void installAll();
}

async function installAll(): Promise<void> {
  // Ignore failures here, because the test that needs the system reports the reason.
  for (const name of ['redis-sentinel', ...TESTED_SYSTEM_GROUPS.small, ...TESTED_SYSTEM_GROUPS.java])
    await findOrInstallPrograms(listRequiredPrograms(systems[name]!), () => undefined).catch(() => undefined);
}
