import { delimiter } from 'node:path';
import { expect, test } from 'vitest';
import { defineSystem, setting } from '../../../catalogue/systems/model/define.ts';
import { type InstalledProgram, listRequiredPrograms } from './install.ts';
import { listNodePathFolders } from './node-path.ts';

const USER_PATH = ['/home/me/bin', '/usr/bin'].join(delimiter);

function foundIn(folder: string, rest: Partial<InstalledProgram> = {}): InstalledProgram {
  return { program: 'store', version: undefined, origin: `${folder}/store`, folder, ...rest };
}

test('a program on the PATH does not move its directory, or that of its link’s target, to the front', () => {
  const folders = listNodePathFolders([foundIn('/usr/bin', { others: '/opt/store' })], USER_PATH);
  expect(folders).toEqual(['/home/me/bin', '/usr/bin', '/opt/store']);
});

test('a program that flatline installed comes first', () => {
  const folders = listNodePathFolders(
    [foundIn('/usr/sbin'), foundIn('/cache', { isPreferred: true })],
    USER_PATH,
  );
  expect(folders).toEqual(['/cache', '/home/me/bin', '/usr/bin', '/usr/sbin']);
});

test('the programs of all nodes are required, except those that only a node can find', () => {
  const programs = ['store', 'worker', './written.sh', 'private'];
  const system = defineSystem({
    settings: {},
    run: {
      members: 4,
      leads: [/leads/],
      start: ({ number }) => [
        {
          command: [programs[number - 1]!],
          ready: /ready/,
          ...(number === 4 && { environment: { PATH: '/opt' } }),
        },
      ],
    },
  });
  expect(listRequiredPrograms(system).map(({ needed }) => needed.program)).toEqual(['store', 'worker']);
});

test('a setting can select another program', () => {
  const system = defineSystem({
    settings: { major: setting.number(1, 'The version to start.') },
    run: {
      members: 3,
      leads: [/leads/],
      start: (_me, _all, { major }) => [{ command: [`raft-${major}`], ready: /ready/ }],
    },
  });
  const programs = listRequiredPrograms(system, undefined, { major: 2 });
  expect(programs.map(({ needed }) => needed.program)).toEqual(['raft-2']);
});
