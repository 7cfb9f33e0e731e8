/**
 * `npm run kernel-probes -- [GROUP…]` records the probes on this machine's kernel, by default all groups. It
 * needs root on Linux, with `ip`, `nft`, `nsenter` and `unshare`.
 */
import { writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { execa } from 'execa';
import { PROBE_GROUPS } from './groups.ts';
import { recordGroup } from './record-group.ts';
import { getLinuxRecordingPath } from './recording.ts';

/** The groups overlap, but start one after another, because their first seconds need punctual timers. */
const STAGGER_MS = 7000;

const knownGroups = Object.keys(PROBE_GROUPS);
const groups = process.argv.length > 2 ? process.argv.slice(2) : knownGroups;
const unknownGroup = groups.find((group) => !knownGroups.includes(group));
if (unknownGroup) throw new Error(`there is no group ${unknownGroup}; choose from ${knownGroups.join(', ')}`);
if (process.platform !== 'linux' || process.getuid?.() !== 0)
  throw new Error('recording needs root on Linux');

await Promise.all(
  groups.map(async (group, index) => {
    await sleep(index * STAGGER_MS);
    const path = getLinuxRecordingPath(group);
    writeFileSync(path, JSON.stringify(await recordGroup(group), undefined, 2));
    await execa('biome', ['format', '--write', path], { preferLocal: true });
    console.log(`recorded ${group}`);
  }),
);
