import { defineFdAll3System, defineFdAllSystem } from './jgroups.ts';
import type { System } from './model/define.ts';

const note =
  'The model covers unresponsive nodes. If the process exits, its TCP connection closes, and its peers detect the crash within about a second. The model assumes the default UDP stack. The TCP stack has the same timeouts, but retransmits lost heartbeats.';

export default {
  ...defineFdAll3System({
    title: 'Infinispan',
    version: 'Infinispan 15.2.5, JGroups 5.4.8',
    source: 'default-jgroups-udp.xml l.38–40; JGroups FailureDetection.java, FD_ALL3.java',
    note: `${note} Up to version 13, detection is four times as fast (see infinispan:13).`,
  }),
  earlier: 'infinispan:13',
  variants: {
    '13': defineFdAllSystem({
      title: 'Infinispan up to 13',
      version: 'Infinispan 13.0.22, JGroups 4.2.18',
      source: 'default-jgroups-udp.xml l.30–36; JGroups FailureDetection.java, FD_ALL.java',
      note,
    }),
  },
} satisfies System;
