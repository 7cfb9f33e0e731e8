import { defineSystem, numberSetting, secondsSetting } from './model/define.ts';
import { unmodelledStatement } from './model/unmodelled.ts';

export default defineSystem({
  title: 'keepalived (VRRP)',
  version: 'keepalived@9cbce3e',
  source: 'include/vrrp.h l.157–166, 507–510; vrrp.c l.2242; vrrp_scheduler.c vrrp_init_instance_sands',
  verified: 'source',
  protocol: 'heartbeat',
  transport: 'oneshot',
  crash: { who: 'the master', watcher: 'the backups', next: 'a backup takes over' },
  prefixes: ['vrrp', 'instance'],
  settings: {
    advert_int: secondsSetting('1s', 'Time between advertisements.', {
      tune: ['1s', '2s', '3s', '5s', '10s'],
    }),
    priority: numberSetting(
      100,
      'Priority of the backup, from 1 to 254. A backup with a lower priority waits slightly longer.',
    ),
    down_timer_adverts: numberSetting(3, 'Number of missed advertisements before the backup takes over.'),
    vrrp_version: numberSetting(
      2,
      'VRRP version. The priority-based skew time is a fraction of advert_int in version 3, and of one second in version 2.',
    ),
  },
  unmodelled: [
    unmodelledStatement(
      'version 3',
      /^[ \t]*version[ \t]+3\b(?<!\bvrrp_version[ \t]+3\b[\s\S]*)/m,
      'Version 3 has another skew time. Pass --system keepalived:vrrp_version=3',
    ),
    unmodelledStatement(
      'track_bfd',
      /\btrack_bfd\b/,
      'BFD can detect a failure before advertisements are missed',
    ),
  ],
  model({ advert_int: interval, priority, down_timer_adverts: misses, vrrp_version: version }) {
    const skew = ((256 - priority) / 256) * (version === 3 ? interval : 1000);
    return {
      interval,
      deadlineFrom: 'arrival',
      waits: 'never',
      use: 'fixed',
      with: { timeout: misses * interval + skew },
    };
  },
  problem({ advert_int: interval, priority, down_timer_adverts: misses, vrrp_version: version }) {
    if (version !== 2 && version !== 3) return 'vrrp_version must be 2 or 3';
    if (interval < 10 || interval > 255_000) return 'advert_int must be from 0.01 to 255';
    if (misses < 1 || misses > 100) return 'down_timer_adverts must be from 1 to 100';
    return priority < 1 || priority > 255 ? 'priority must be from 1 to 255' : undefined;
  },
  note: 'Use the same advert_int on all routers.',
});
