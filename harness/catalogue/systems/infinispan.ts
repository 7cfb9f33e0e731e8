import { defineFdAll3System, defineFdAllSystem } from './jgroups.ts';
import type { System } from './model/define.ts';

const note =
  'The model covers unresponsive nodes. If the process exits, its TCP connection closes, and its peers detect the crash within about a second.';

export default {
  ...defineFdAll3System({
    title: 'Infinispan',
    version: 'infinispan@1d96eb9',
    source: 'core/…/default-jgroups-tcp.xml, default-jgroups-udp.xml l.38–41',
    note: `${note} Up to version 13, detection is four times as fast (see infinispan:13).`,
  }),
  earlier: 'infinispan:13',
  variants: {
    '13': defineFdAllSystem({
      title: 'Infinispan up to 13',
      version: 'infinispan 9.4 to 13.0',
      source: 'core/…/default-jgroups-tcp.xml; JGroups FD_ALL.java',
      note,
    }),
  },
} satisfies System;
