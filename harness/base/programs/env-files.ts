/** flatline cannot see which variables a command loads, so it takes the secrets of every file that it may load. */
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { parseEnv } from 'node:util';
import { addProgramSecrets, selectSecretValues } from '../secrets/program-secrets.ts';
import { listCommandPaths } from './command-files.ts';

/** Matches `.env`, `.env.local`, `.envrc` and `prod.env`. */
const ENV_FILE_NAME = /^\.env|\.env$/;
/** Matches `--env-file=…` and `DOTENV_CONFIG_PATH=…`. */
const ENV_FILE_OPTION = /^(?:--env-file|dotenv)[\w-]*=/i;

/**
 * Makes this process redact the secrets of the `.env` files in a command's directory, beside the files that the
 * command names, and in the directories above them, where libraries such as python-dotenv search.
 */
export function addEnvFileSecrets(command: string | readonly string[], folder: string): void {
  const named = listCommandPaths(command, folder);
  const folders = new Set([folder, ...named.map(({ path, isFolder }) => (isFolder ? path : dirname(path)))]);
  for (const searched of folders) folders.add(dirname(searched));
  const files = [
    ...[...folders].flatMap(listEntries).filter((path) => ENV_FILE_NAME.test(basename(path))),
    ...named.filter(({ word }) => ENV_FILE_OPTION.test(word)).map(({ path }) => path),
  ];
  for (const file of files) addProgramSecrets(selectSecretValues(readVariables(file)));
}

/** The command runs as the same user, so it cannot read what flatline cannot. */
function listEntries(folder: string): string[] {
  try {
    return readdirSync(folder).map((name) => join(folder, name));
  } catch {
    return [];
  }
}

/** `.env` can also be a virtual environment of Python, or the pipe of a password manager. */
function readVariables(file: string): NodeJS.Dict<string> {
  try {
    return statSync(file).isFile() ? parseEnv(readFileSync(file, 'utf8')) : {};
  } catch {
    return {};
  }
}
