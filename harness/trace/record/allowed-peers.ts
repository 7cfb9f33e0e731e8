/** `--peers`: the names that may send heartbeats, and the networks from which they may. */
import { existsSync } from 'node:fs';
import { BlockList, isIP } from 'node:net';
import type { NodeId } from '../../base/model.ts';
import { FlatlineError } from '../../base/util/errors.ts';
import { readText } from '../../base/util/files.ts';
import { isPeerName, PEER_FORM } from './receiver.ts';

export interface AllowedPeers {
  hasName(name: NodeId): boolean;
  hasAddress(address: string): boolean;
}

interface Entry {
  readonly text: string;
  readonly where: string;
}

/** Also what is none by a slip, such as `10.0.0/8`: as a name, it would lock out everybody. */
const LIKE_A_NETWORK = /^(?:\d+[./][\d.*/-]*|[\da-f]*:[\da-f:.]*\/\d*|\[[\da-f:.]+\](?:\/\d*)?)$/i;
const isNetwork = (text: string): boolean => isIP(text) !== 0 || LIKE_A_NETWORK.test(text);
const SEPARATORS = /[\s,;]+/;
const LONGEST_QUOTE = 80;

/**
 * Without names, any name will do; without networks, any address.
 * @param given files with names and networks, or networks separated by commas
 */
export function allowedPeers(given: readonly string[]): AllowedPeers {
  const names = new Set<NodeId>();
  const patterns: string[][] = [];
  const networks = new BlockList();
  for (const entry of given.flatMap(entriesOf)) {
    const { text, where } = entry;
    if (isNetwork(text)) addNetwork(networks, entry);
    else if (!isPeerName(text.replaceAll('*', '_')))
      throw new FlatlineError('invalid-value', `"${text.slice(0, LONGEST_QUOTE)}" is not a valid peer name`, {
        where,
        fix: `use ${PEER_FORM} (* is a wildcard), or a network such as 10.0.0.0/8`,
      });
    else if (text.includes('*')) patterns.push(text.split('*'));
    else names.add(text);
  }
  const anyAddress = networks.rules.length === 0;
  return {
    hasName: (name) =>
      names.size + patterns.length === 0 || names.has(name) || patterns.some((parts) => fits(name, parts)),
    hasAddress: (address) => anyAddress || networks.check(address, familyOf(address)),
  };
}

function entriesOf(given: string): Entry[] {
  const parts = given.split(SEPARATORS).filter(Boolean);
  if (parts.length > 0 && parts.every(isNetwork))
    return parts.map((text) => ({ text, where: 'flag --peers' }));
  if (!existsSync(given))
    throw new FlatlineError(
      'file-not-found',
      `"${given.slice(0, LONGEST_QUOTE)}" is neither a file nor a network`,
      {
        where: 'flag --peers',
        fix: 'pass a network such as 10.0.0.0/8, or a file with one peer name or network per line',
      },
    );
  const entries = readText(given, '--peers file')
    .text.split(/\r\n?|\n/)
    .flatMap((line, i) =>
      line
        .replace(/#.*/, '')
        .split(SEPARATORS)
        .filter(Boolean)
        .map((text) => ({ text: text.replace(/^"(.+)"$/, '$1'), where: `${given}:${i + 1}` })),
    );
  if (entries.length > 0) return entries;
  throw new FlatlineError('invalid-file', 'the --peers file has no entries', {
    where: given,
    fix: 'list one name or network per line, or remove --peers',
  });
}

function addNetwork(networks: BlockList, { text, where }: Entry): void {
  const [, address = '', bits] = /^([^/]+)(?:\/(\d+))?$/.exec(text) ?? [];
  const most = isIP(address) === 6 ? 128 : 32;
  if (isIP(address) === 0 || Number(bits) > most)
    throw new FlatlineError('invalid-value', `"${text}" is not a valid network`, {
      where,
      fix: 'use CIDR notation, such as 10.0.0.0/8 or fd00::/8, or a single address',
    });
  networks.addSubnet(address, Number(bits ?? most), familyOf(address));
}

function familyOf(address: string): 'ipv4' | 'ipv6' {
  return address.includes(':') ? 'ipv6' : 'ipv4';
}

/** @param parts of a pattern, between its stars */
function fits(name: NodeId, parts: readonly string[]): boolean {
  const first = parts[0]!;
  const last = parts.at(-1)!;
  let from = first.length;
  for (const part of parts.slice(1, -1)) {
    const found = name.indexOf(part, from);
    if (found < 0) return false;
    from = found + part.length;
  }
  return name.startsWith(first) && name.slice(from).endsWith(last);
}
