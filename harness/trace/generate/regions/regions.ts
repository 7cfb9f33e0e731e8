/** Reads `--network azure:eastus,westeurope` and `--network my-sites.csv:berlin,paris`. */
import { existsSync } from 'node:fs';
import { basename } from 'node:path';
import type { Ms } from '../../../base/model.ts';
import { type ErrorCode, FlatlineError } from '../../../base/util/errors.ts';
import { didYouMean } from '../../../base/util/suggest.ts';
import { AZURE_SOURCE, azureRoundTrips } from './azure.ts';
import { type RoundTrips, regionId } from './round-trips.ts';
import { readRoundTrips } from './table.ts';

export interface Regions {
  /** Who measured the round trips, and when; or the name of the file. */
  readonly source: string;
  /** In the order of the user, and in the spelling of the table. */
  readonly regions: readonly string[];
  /** The longest of all pairs. */
  readonly roundTrip: Ms;
  /** Each pair once, the farthest first. */
  readonly pairs: readonly RegionPair[];
}

interface RegionPair {
  readonly between: readonly [string, string];
  readonly roundTrip: Ms;
}

/** What everybody must be told who gets an answer from a table. */
export const MEDIANS =
  'These round-trip times are medians, and do not include outages, packet loss or jitter.';

const AZURE = /^azure(?::(.*))?$/is;
const TABLE = /^(.+?\.(?:csv|tsv|txt|md))(?::(.*))?$/is;
/** Such as aws:us-east-1,eu-west-1, or a table with another ending. */
const OTHER = /^(.+):([^:/\\]*,[^:/\\]*)$/s;
const EXAMPLE = 'azure:eastus,westeurope';
const MOST_REGIONS = 100;

/** Whether it names regions, and not a recording. */
export function namesRegions(written: string): boolean {
  return TABLE.test(written) || (!existsSync(written) && (AZURE.test(written) || OTHER.test(written)));
}

/** A table without names after it means all its regions. */
export function readRegions(written: string): Regions {
  const { table, title, source, list, choose } = tableIn(written);
  const named = list?.split(',').filter((name) => name.trim() !== '') ?? [...table.names.values()];
  const ids = [...new Set(named.map(regionId))];
  const regions = ids.map((id) => {
    const name = table.names.get(id);
    if (name !== undefined) return name;
    const typed = named.find((one) => regionId(one) === id)!.trim();
    const hint = didYouMean(id, table.names.keys());
    throw wrong('unknown-name', `${title} has no round-trip times for region "${typed}"${hint}`, choose);
  });
  if (regions.length < 2) {
    const given = regions.length === 0 ? 'none was given' : `only ${regions[0]} was given`;
    throw wrong('missing-value', `a round trip needs two regions, but ${given}`, choose);
  }
  if (regions.length > MOST_REGIONS)
    throw wrong('too-large', `too many regions: ${regions.length} (the maximum is ${MOST_REGIONS})`, choose);
  const pairs = regions.flatMap((one, i) =>
    regions.slice(i + 1).map((other): RegionPair => {
      const roundTrip = table.between(one, other);
      if (roundTrip !== undefined) return { between: [one, other], roundTrip };
      const fix =
        'choose other regions, or measure the round trip with ping and put it in a CSV file with the columns from,to,ms';
      throw wrong('missing-value', `${title} has no round-trip time between ${one} and ${other}`, fix);
    }),
  );
  pairs.sort((a, b) => b.roundTrip - a.roundTrip);
  return { source, regions, roundTrip: pairs[0]!.roundTrip, pairs };
}

interface NamedTable {
  readonly table: RoundTrips;
  readonly title: string;
  readonly source: string;
  /** The names after the colon. */
  readonly list: string | undefined;
  /** How to choose regions of it. */
  readonly choose: string;
}

function tableIn(written: string): NamedTable {
  const azure = AZURE.exec(written);
  if (azure) {
    const choose = `name two or more, such as ${EXAMPLE} (see: flatline list regions)`;
    return { table: azureRoundTrips(), title: 'Azure', source: AZURE_SOURCE, list: azure[1] ?? '', choose };
  }
  const [, file, list] = TABLE.exec(written) ?? OTHER.exec(written) ?? [];
  const fix = `use ${EXAMPLE}, or a CSV file with the columns from,to,ms, as in my-sites.csv:berlin,paris`;
  if (file === undefined) throw wrong('invalid-value', `expected regions, not "${written}"`, fix);
  if (/^\w+$/.test(file) && !existsSync(file))
    throw wrong(
      'unknown-name',
      `there is no built-in table of round-trip times for "${file}"${didYouMean(file, ['azure'])}`,
      fix,
    );
  const table = readRoundTrips(file);
  const names = [...table.names.values()];
  const choose = `name two or more of ${names.slice(0, 20).join(', ')}${names.length > 20 ? ', …' : ''}`;
  return { table, title: file, source: basename(file), list, choose };
}

function wrong(code: ErrorCode, message: string, fix: string): FlatlineError {
  return new FlatlineError(code, message, { where: 'flag --network', fix });
}
