/** Removes comments from settings files and source code in any language. */
import { replaceWithSpaces } from './entry.ts';

/** Replaces comments with spaces, so that offsets stay valid. */
export function blankOutComments(text: string): string {
  return (
    text
      .replaceAll(/(?<!\S)\/\*[\s\S]{0,5000}?\*\/|<!--[\s\S]{0,5000}?-->/g, (comment) =>
        comment.replaceAll(/[^\n]/g, ' '),
      )
      .replaceAll(/(?:^|(?<=[\s,;"'`)\]}]))(?:#|\/\/|%%|REM\s)[^\r\n]*/gm, replaceWithSpaces)
      // This pattern matches SQL-style `--` comments. After a word, `--` is not a comment but ends a
      // command's flags, as in `kubectl exec redis -- redis-cli …`.
      .replaceAll(/--(?<=(?:^|[,;"'`)\]}]|[\s=]\d{1,20})[ \t]{0,80}--)[ \t][^\r\n]*/gm, replaceWithSpaces)
      .replaceAll(/^[ \t]*[;!%*][^\r\n]*/gm, replaceWithSpaces)
  );
}
