/** The commands with which `flatline init` and its workflow use each package manager. */
import type { PackageManager } from '../../base/util/package-manager.ts';

export interface ManagerCommands {
  readonly lock: string;
  /** The command that installs exactly the versions in the lock file. */
  readonly ci: string;
  /** The command that starts the project's own flatline in CI, if `npx --no` cannot find it. */
  readonly flatline?: string;
  /** The lines of a new .gitignore for what the manager installs. */
  readonly ignored: readonly string[];
  /** Returns the program and the arguments that add a tarball of flatline as a dev dependency. */
  add(tarball: string): readonly string[];
}

/** Every machine with Node.js has npx, so npx fetches the other managers. Node.js 25 has no Corepack. */
export function getManagerCommands({ kind, version }: PackageManager): ManagerCommands {
  const ignored = ['node_modules/'];
  switch (kind) {
    case 'npm':
      return {
        lock: 'package-lock.json',
        ci: 'npm ci',
        ignored,
        add: (tarball) => ['npm', 'install', '--save-dev', tarball],
      };
    case 'pnpm': {
      const pnpm = `pnpm@${version ?? 10}`;
      return {
        lock: 'pnpm-lock.yaml',
        ci: `npx --yes ${pnpm} install --frozen-lockfile`,
        ignored,
        add: (tarball) => ['npx', '--yes', pnpm, 'add', '--save-dev', tarball],
      };
    }
    case 'yarn-classic': {
      const yarn = `yarn@${version ?? 1}`;
      return {
        lock: 'yarn.lock',
        ci: `npx --yes ${yarn} install --frozen-lockfile`,
        ignored,
        add: (tarball) => ['npx', '--yes', yarn, 'add', '--dev', tarball],
      };
    }
    case 'yarn-berry': {
      // The package `yarn` holds only Yarn 1. This one hands over to the project's `yarnPath`, if it has one.
      const yarn = `@yarnpkg/cli-dist@${version ?? 4}`;
      return {
        lock: 'yarn.lock',
        ci: `npx --yes ${yarn} install --immutable`,
        flatline: `npx --yes ${yarn} run flatline`,
        ignored: [...ignored, '.pnp.*', '.yarn/install-state.gz', '.yarn/unplugged/'],
        add: (tarball) => ['npx', '--yes', yarn, 'add', '--dev', `flatline@${tarball}`],
      };
    }
  }
}

/** Rewrites a workflow that was written for npm. */
export function adaptWorkflow(template: string, { ci, flatline }: ManagerCommands): string {
  const text = template.replaceAll('npm ci', ci);
  if (flatline === undefined) return text;
  return text
    .replace('`npx --no` runs', 'npx fetches Yarn. `yarn run` runs')
    .replaceAll('npx --no -- flatline', flatline);
}
