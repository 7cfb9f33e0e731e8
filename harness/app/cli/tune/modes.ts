/** The modes of `flatline tune`, and the flags that each takes. */
import type { Mode } from '../modes.ts';

export const TRACE = 'a trace';

const OUTPUT = ['--json', '--out', '--quiet', '--no-config'];
const REPORTS = [...OUTPUT, '--open', '--config', '--verbose'];
const SYSTEM = ['--system', '--settings', '--ignore-unread', '--use-defaults'];
const REPLAY = [TRACE, '--warmup', '--jobs', '--workers', '--no-cache'];
const DETECTORS = ['--detector', '--from', '--interval', '--points', '--thresholds'];
const REQUIREMENTS = ['--detection', '--recurrence', '--duration', '--loss', '--law'];
const QUERY = ['--labels', '--last'];

const REFUSED_WITH_SYSTEM = [...QUERY, ...REQUIREMENTS, ...DETECTORS, '--test'];

export const TUNE_MODES = {
  analytic: {
    description: '--analytic',
    takes: [...OUTPUT, ...REQUIREMENTS, '--analytic', '--delay-mean', '--delay-sd'],
    refuses: [...QUERY, TRACE, '--target', '--from', '--test', '--network', '--write'],
  },
  prometheus: {
    description: '--prometheus',
    takes: [...REPORTS, ...SYSTEM, ...QUERY, '--prometheus', '--target'],
    refuses: [
      ...REQUIREMENTS,
      ...DETECTORS,
      TRACE,
      '--analytic',
      '--write',
      '--test',
      '--warmup',
      '--workers',
      '--network',
    ],
  },
  settings: {
    description: 'settings alone (no trace)',
    takes: [...REPORTS, ...SYSTEM, '--network'],
    refuses: [...REFUSED_WITH_SYSTEM, '--target', '--write', '--warmup'],
  },
  log: {
    description: 'a log without heartbeats',
    takes: [...REPORTS, ...SYSTEM, TRACE],
    refuses: [...REFUSED_WITH_SYSTEM, '--network', '--target', '--write'],
  },
  advice: {
    description: '--system or --settings and a trace or log',
    takes: [...REPORTS, ...SYSTEM, ...REPLAY, '--target', '--write'],
    refuses: [...REFUSED_WITH_SYSTEM, '--network'],
  },
  recommendation: {
    description: 'a trace and --target',
    takes: [...REPORTS, ...REPLAY, ...DETECTORS, '--target', '--test'],
    refuses: [...QUERY, ...REQUIREMENTS, '--network', '--write'],
  },
  curves: {
    description: 'a trace alone',
    takes: [...REPORTS, ...REPLAY, ...DETECTORS],
    refuses: [...QUERY, ...REQUIREMENTS, '--network', '--write', '--test'],
  },
} as const satisfies Record<string, Mode>;
