/** A toy system that starts almost instantly, so that tests of real clusters need no third-party software. */
import { fileURLToPath } from 'node:url';
import { logLines } from '../../../catalogue/systems/logs/lines.ts';
import { defineSystem, millisecondsSetting } from '../../../catalogue/systems/model/define.ts';

const program = fileURLToPath(new URL('./member.ts', import.meta.url));

export default defineSystem({
  title: 'a small product',
  settings: { timeout: millisecondsSetting('400ms', 'Silence after which a member is suspected.') },
  model: ({ timeout }) => ({ interval: 50, use: 'fixed', with: { timeout } }),
  log: logLines({
    suspicion: 'suspects',
    suspect: [/^suspects (?<peer>\w+)/],
    trust: [/^trusts (?<peer>\w+)/],
  }),
  run: {
    members: 3,
    settle: 200,
    start(me, nodes) {
      const others = nodes.filter((node) => node !== me).map(({ name, address }) => `${name}=${address}`);
      return [{ command: [process.execPath, program, me.name, ...others], ready: /^ready/ }];
    },
  },
});
