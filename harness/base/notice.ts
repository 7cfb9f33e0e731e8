/** What flatline did for the server or a client of a connection system, which the output says once per run. */

export interface RoleNotice {
  /** Becomes the ID of a warning, such as `answered-locally`. */
  readonly id: string;
  readonly message: string;
  /** The output lists the subjects of all notices with the same message after it. */
  readonly subject?: string;
  readonly advice: string;
}

/** Matches a segment of a path that is a name, such as `v1` or `config.json`, and no ID or token. */
const PLAIN_SEGMENT = /^[a-zA-Z_.-]{0,24}\d{0,2}$/;

/** For an HTTP request that did not leave the machine. Omits the parts of its URL that may be secret. */
export function createLocalAnswerNotice(method: string, url: string | URL): RoleNotice {
  // The command of a role may run on a Node.js that lacks `URL.parse`.
  const parsed = URL.canParse(String(url)) ? new URL(url) : undefined;
  return {
    id: 'answered-locally',
    message: 'flatline answered these requests itself, with 200 and {}',
    subject: `${method} ${parsed ? `${parsed.protocol}//${parsed.host}${omitIdentifiers(parsed.pathname)}` : 'an invalid URL'}`,
    advice: 'if your code needs another answer, such as a token, replace that call in the file',
  };
}

export function omitIdentifiers(path: string): string {
  return path.replace(/[^/]+/g, (segment) => (PLAIN_SEGMENT.test(segment) ? segment : '…'));
}
