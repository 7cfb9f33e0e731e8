/** Keeps secrets out of the names of senders, which are printed and stored. */
import { createSecretRedactor } from '../../base/secrets/hide.ts';
import { hashJson } from '../../base/util/hash.ts';

/** Matches the user and password before a host, with any characters except those that separate fields. */
const CREDENTIALS = /(?<=:\/\/)[^\s",|]*@|(?<![\w.:/-])[\w.-]+:(?!\/\/)[^\s",|@]+@(?=[\w[])/g;
/** Matches a part of a URL's path that looks like a token: it is long and has digits, or has a colon. */
const PATH_TOKEN = /(?<=[^/]\/)(?:(?=[\w-]*\d)[\w-]{20,}|[\w-]+:[\w-]+)(?=[/?#]|$)/g;

export function removeCredentials(text: string): string {
  return text.includes('@') ? text.replaceAll(CREDENTIALS, '') : text;
}

/** A token in a URL's path becomes a short hash, because it may be all that tells two senders apart. */
export function toSafeSenderName(name: string): string {
  if (!name.includes('://')) return removeCredentials(name);
  const url = removeCredentials(name).replaceAll(PATH_TOKEN, (token) => `•••${hashJson(token).slice(0, 4)}`);
  return url.includes('?') ? createSecretRedactor([])(url) : url;
}
