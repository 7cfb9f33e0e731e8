/** A test system with two clients. When they lose the server, n2 logs a line without a name, and n3 exits. */
import { fileURLToPath } from 'node:url';
import { logLines } from '../../../catalogue/systems/logs/lines.ts';
import { defineSystem, millisecondsSetting } from '../../../catalogue/systems/model/define.ts';

const program = [process.execPath, fileURLToPath(new URL('./watching-member.ts', import.meta.url))];

export default defineSystem({
  title: 'clients that watch their server',
  settings: { timeout: millisecondsSetting('600ms', 'Silence after which the server is suspected.') },
  model: ({ timeout }) => ({ interval: 50, use: 'fixed', with: { timeout } }),
  log: logLines({ suspicion: 'connection lost', suspect: [/^connection lost/], trust: [/^connected/] }),
  run: {
    members: 3,
    settle: 500,
    start(me, [server], { timeout }) {
      if (me === server) return [{ command: [...program, 'server'], ready: /^ready/ }];
      const exitsOnSuspicion = me.number === 3;
      const command = [...program, exitsOnSuspicion ? 'exits' : 'logs', server!.address, String(timeout)];
      return [{ command, ready: /^connected/, exitsOnSuspicion }];
    },
  },
});
