/** Says what to do with a module that cannot be read as JavaScript or TypeScript. */
import { existsSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { parseSync } from 'rolldown/utils';
import { quoteShellArgument } from '../../../../base/platform/quoting.ts';
import { formatList } from '../../../../base/util/text.ts';

const SCRIPT_TAG = /<script\b([^>]*)>/gi;
const SOURCE_ATTRIBUTE = /(?:^|\s)src\s*=\s*(?:"([^"]*)"|'([^']*)'|([^\s>]+))/i;
const FLOW_PRAGMA = /^\s*(?:\/\/|\/?\*+)\s*@flow\b/m;

/** @param source a page, a component with markup, or any other text */
export function adviseOnOtherLanguage(file: string, source: string): string {
  const attributes = Array.from(source.matchAll(SCRIPT_TAG), ([, text]) => SOURCE_ATTRIBUTE.exec(text!));
  const scripts = attributes
    .flatMap((match) => match?.slice(1).find((value) => value !== undefined) ?? [])
    .map((url) => join(dirname(file), url.replace(/[?#].*/, '')))
    .filter((path) => existsSync(path));
  const steps = [
    ...(scripts.length > 0 ? [`name the script that connects: ${formatList(scripts, 'or')}`] : []),
    ...(attributes.includes(null)
      ? ['move the inline script that connects to a .js file, load it from there, and name that file']
      : []),
  ];
  if (steps.length === 0)
    return 'name the .ts or .js file that has the heartbeat, or leave the module out to start from an example';
  return `${steps.join('; or ')}. If it uses elements of the page, set document.body.innerHTML at the start of client()`;
}

export function adviseOnSyntaxError(file: string, source: string, isTypeScript: boolean): string {
  // Without the pragma, most of Flow's annotations still parse as TypeScript.
  const hasTypes = () => parseSync(file, source, { lang: 'tsx' }).errors.length === 0;
  if (isTypeScript || !(FLOW_PRAGMA.test(source) || hasTypes()))
    return 'fix the syntax. If only your own build understands it, name the file that the build writes';
  const strip = `npx flow-remove-types --all --out-dir stripped ${quoteShellArgument(dirname(file))}`;
  const copy = join('stripped', basename(file));
  return `flatline cannot read the types of Flow. Remove them with \`${strip}\`, name ${copy}, and repeat that command before each run`;
}
