/** Fits the CI workflow of `flatline init` to the user's repository. */

import { existsSync } from 'node:fs';
import { join, relative } from 'node:path';

/** The path of the workflow, if the project is the root of its repository. */
export const ROOT_WORKFLOW_PATH = '.github/workflows/flatline.yml';
const USUAL_BRANCHES = ['main', 'master'];

/** Makes a push to the repository's default branch run the workflow. Without a remote, that is the current one. */
export async function withOwnBranch(workflow: string, repository: string | undefined): Promise<string> {
  if (repository === undefined) return workflow;
  const { execa } = await import('execa');
  const readBranch = async (reference: string): Promise<string> =>
    (await execa('git', ['symbolic-ref', '--short', reference], { cwd: repository, reject: false })).stdout ??
    '';
  const remoteDefault = await readBranch('refs/remotes/origin/HEAD');
  const branch = remoteDefault.replace(/^origin\//, '') || (await readBranch('HEAD'));
  if (branch === '' || USUAL_BRANCHES.includes(branch)) return workflow;
  const usual = USUAL_BRANCHES.join(', ');
  return workflow.replace(`[${usual}]`, () => `[${usual}, ${JSON.stringify(branch)}]`);
}

/**
 * Returns the CI workflow, keyed by its path relative to the project. GitHub reads workflows only from the
 * root of the repository, which may be above the project directory.
 */
export function renderWorkflowFile(text: string, folder: string, root: string): Record<string, string> {
  const projectPath = relative(root, folder).replaceAll('\\', '/');
  if (projectPath === '') return { [ROOT_WORKFLOW_PATH]: text };
  const name = chooseWorkflowName(projectPath, root);
  // A JSON string is a YAML string. The paths of the artifact stand in a block, where all text is literal.
  const moved = text
    .replace('name: flatline', `name: ${name}`)
    .replace('jobs:', () => `defaults:\n  run:\n    working-directory: ${JSON.stringify(projectPath)}\njobs:`)
    .replaceAll(' .flatline/', () => ` ${escapeGlob(projectPath)}/.flatline/`);
  return { [relative(folder, locateWorkflow(name, root))]: moved };
}

/** Names the workflow after the project's whole path, so that each package of a monorepo has its own. */
function chooseWorkflowName(projectPath: string, root: string): string {
  const stem = `flatline-${projectPath.replaceAll(/[^\p{L}\p{N}_.]+/gu, '-')}`;
  let name = stem;
  for (let number = 2; existsSync(locateWorkflow(name, root)); number++) name = `${stem}-${number}`;
  return name;
}

function locateWorkflow(name: string, root: string): string {
  return join(root, '.github/workflows', `${name}.yml`);
}

/** In the paths of an artifact, a leading `#` starts a comment, a leading `!` excludes, and `[*?` are patterns. */
function escapeGlob(path: string): string {
  return path.replaceAll(/[[*?]/g, '[$&]').replace(/^[#!]/, './$&');
}
