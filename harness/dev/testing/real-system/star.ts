/**
 * A test system with a server and three clients. The definition omits the `judges` field, which says which
 * nodes detect failures, because users are likely to omit it at first.
 */
import { fileURLToPath } from 'node:url';
import { logLines } from '../../../catalogue/systems/logs/lines.ts';
import { defineSystem, millisecondsSetting } from '../../../catalogue/systems/model/define.ts';

const program = fileURLToPath(new URL('./star-member.ts', import.meta.url));

export default defineSystem({
  title: 'a server with clients',
  settings: { timeout: millisecondsSetting('400ms', 'Silence after which a client is suspected.') },
  model: ({ timeout }) => ({ interval: 50, use: 'fixed', with: { timeout } }),
  log: logLines({
    suspicion: 'suspects',
    suspect: [/^suspects (?<peer>\w+)/],
    trust: [/^trusts (?<peer>\w+)/],
  }),
  run: {
    members: 4,
    settle: 500,
    start(me, [server], { timeout }) {
      const role = me === server ? ['server', String(timeout)] : ['client', me.name, server!.address];
      return [{ command: [process.execPath, program, ...role], ready: /^ready/ }];
    },
  },
});
