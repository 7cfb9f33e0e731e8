/** Runs a user-defined system without a sandbox: the nodes are processes on loopback. */
import { createInterface } from 'node:readline';
import { execa } from 'execa';
import { expect, onTestFinished, test } from 'vitest';
import { getDefaultSettingValues } from '../../../catalogue/systems/model/define.ts';
import { loadSystem } from '../../../catalogue/systems/model/load.ts';
import type { Member } from '../../../catalogue/systems/run/shared/define.ts';
import { LogOpinionTracker } from '../../../catalogue/systems/run/shared/opinions.ts';
import { buildNodeProcesses } from '../../../catalogue/systems/run/shared/processes.ts';
import { createPythonClusterProject } from '../../../dev/testing/python-cluster.ts';
import { which } from '../../cluster/executables.ts';

test.skipIf(process.platform !== 'linux' || !(await which('python3')))(
  'the Python members of a custom system notice a crash, and a restart',
  async () => {
    const folder = createPythonClusterProject();
    const { system } = await loadSystem('./members.ts', folder);
    const all = [1, 2, 3].map((number): Member => {
      return { number, name: `n${number}`, address: `127.7.0.${number}`, folder };
    });
    const opinions = new LogOpinionTracker(system.log!, system.run!, all);
    const heard: string[] = [];
    const waiting: { readonly line: string; resolve(): void }[] = [];
    const saidBy = (line: string): Promise<void> => new Promise((resolve) => waiting.push({ line, resolve }));

    /** Starts a node, and resolves with a function that kills it. */
    const start = async (me: Member): Promise<() => void> => {
      const { command, ready } = buildNodeProcesses(system, me, all, getDefaultSettingValues(system))[0]!;
      const member = execa(command[0]!, command.slice(1), { reject: false });
      const kill = (): void => void member.kill('SIGKILL');
      onTestFinished(kill);
      await new Promise<void>((resolve) => {
        createInterface(member.stdout).on('line', (line) => {
          if (ready.test(line)) resolve();
          for (const { about, state } of opinions.hear(me.number, line)) {
            const said = `${me.name}: ${state} n${about}`;
            heard.push(said);
            for (const waiter of waiting) if (waiter.line === said) waiter.resolve();
          }
        });
      });
      return kill;
    };
    const [, , killThird] = await Promise.all(all.map(start));
    const suspected = Promise.all([saidBy('n1: suspect n3'), saidBy('n2: suspect n3')]);
    killThird!();
    await suspected;
    const trusted = Promise.all([saidBy('n1: trust n3'), saidBy('n2: trust n3')]);
    await start(all[2]!);
    await trusted;
    expect(heard.toSorted()).toEqual(['n1: suspect n3', 'n1: trust n3', 'n2: suspect n3', 'n2: trust n3']);
  },
);
