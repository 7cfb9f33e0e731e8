/** Parses `--peers`, the allowlist of peer names and networks that may send heartbeats. */
import { existsSync } from 'node:fs';
import { BlockList, isIP } from 'node:net';
import type { NodeId } from '../../base/model/cluster.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { readTextFile } from '../../base/util/text-files.ts';
import { isPeerName, PEER_NAME_DESCRIPTION } from './receiver.ts';

export interface AllowedPeers {
  hasName(name: NodeId): boolean;
  hasAddress(address: string): boolean;
}

interface Entry {
  readonly text: string;
  readonly where: string;
}

/**
 * Matches text that looks like a network, including typos such as `10.0.0/8`. Treated as a name, such a typo
 * would lock out every sender.
 */
const NETWORK_LIKE_PATTERN = /^(?:\d+[./][\d.*/-]*|[\da-f]*:[\da-f:.]*\/\d*|\[[\da-f:.]+\](?:\/\d*)?)$/i;
const isNetwork = (text: string): boolean => isIP(text) !== 0 || NETWORK_LIKE_PATTERN.test(text);
const SEPARATORS = /[\s,;]+/;
const MAX_QUOTE_CHARS = 80;

/**
 * Builds the allowlist. If it has no names, every name is allowed. If it has no networks, every address is
 * allowed.
 * @param flagValues files that list names and networks, or comma-separated networks
 */
export function parseAllowedPeers(flagValues: readonly string[]): AllowedPeers {
  const names = new Set<NodeId>();
  const patterns: string[][] = [];
  const networks = new BlockList();
  for (const entry of flagValues.flatMap(readEntries)) {
    const { text, where } = entry;
    if (isNetwork(text)) addNetwork(networks, entry);
    else if (!isPeerName(text.replaceAll('*', '_')))
      throw new FlatlineError(
        'invalid-value',
        `"${text.slice(0, MAX_QUOTE_CHARS)}" is not a valid peer name`,
        {
          where,
          fix: `use ${PEER_NAME_DESCRIPTION} (* is a wildcard), or a network such as 10.0.0.0/8`,
        },
      );
    else if (text.includes('*')) patterns.push(text.split('*'));
    else names.add(text);
  }
  const anyAddress = networks.rules.length === 0;
  return {
    hasName: (name) =>
      names.size + patterns.length === 0 ||
      names.has(name) ||
      patterns.some((parts) => matchesWildcard(name, parts)),
    hasAddress: (address) => anyAddress || networks.check(address, getAddressFamily(address)),
  };
}

function readEntries(flagValue: string): Entry[] {
  const parts = flagValue.split(SEPARATORS).filter(Boolean);
  if (parts.length > 0 && parts.every(isNetwork))
    return parts.map((text) => ({ text, where: 'flag --peers' }));
  if (!existsSync(flagValue))
    throw new FlatlineError(
      'file-not-found',
      `"${flagValue.slice(0, MAX_QUOTE_CHARS)}" is neither a file nor a network`,
      {
        where: 'flag --peers',
        fix: 'pass a network such as 10.0.0.0/8, or a file with one peer name or network per line',
      },
    );
  const entries = readTextFile(flagValue, '--peers file')
    .split(/\r\n?|\n/)
    .flatMap((line, i) =>
      line
        .replace(/#.*/, '')
        .split(SEPARATORS)
        .filter(Boolean)
        .map((text) => ({ text: text.replace(/^"(.+)"$/, '$1'), where: `${flagValue}:${i + 1}` })),
    );
  if (entries.length > 0) return entries;
  throw new FlatlineError('invalid-file', 'the --peers file has no entries', {
    where: flagValue,
    fix: 'list one name or network per line, or remove --peers',
  });
}

function addNetwork(networks: BlockList, { text, where }: Entry): void {
  const [, address = '', bits] = /^([^/]+)(?:\/(\d+))?$/.exec(text) ?? [];
  const maxBits = isIP(address) === 6 ? 128 : 32;
  if (isIP(address) === 0 || Number(bits) > maxBits)
    throw new FlatlineError('invalid-value', `"${text}" is not a valid network`, {
      where,
      fix: 'use CIDR notation, such as 10.0.0.0/8 or fd00::/8, or a single address',
    });
  networks.addSubnet(address, Number(bits ?? maxBits), getAddressFamily(address));
}

function getAddressFamily(address: string): 'ipv4' | 'ipv6' {
  return address.includes(':') ? 'ipv6' : 'ipv4';
}

/**
 * Returns whether a name matches a wildcard pattern.
 * @param parts the pattern, split at each `*`
 */
function matchesWildcard(name: NodeId, parts: readonly string[]): boolean {
  const first = parts[0]!;
  const last = parts.at(-1)!;
  let from = first.length;
  for (const part of parts.slice(1, -1)) {
    const index = name.indexOf(part, from);
    if (index < 0) return false;
    from = index + part.length;
  }
  return name.startsWith(first) && name.slice(from).endsWith(last);
}
