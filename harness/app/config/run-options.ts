/**
 * Declares the options that `flatline run`, `run()` and projects share. Each option has up to three entries:
 * `flag` is the command-line flag with its help text, `code` is the schema for `run()`, and `project` is the
 * schema for the config file. `--help` loads this file, so keep its imports light.
 */
import * as z from 'zod';
import { budgetSchema } from '../../base/util/budgets.ts';
import { duration, observedTimeSchema } from '../../base/util/unit-schemas.ts';
import type { DetectorInput } from '../../candidates/loading/resolve.ts';
import type { System } from '../../catalogue/systems/model/define.ts';
import { apiIntervalsSchema, fileIntervalsSchema } from '../../run/scenario/interval-option.ts';

function describeBadDuration({ input }: { readonly input?: unknown }): string {
  return `expected a duration such as '10m', not ${JSON.stringify(input)}`;
}

/** A schema for a positive duration, given as text such as `'10m'` or as milliseconds. */
export const durationOrMsSchema = z.union(
  [z.number().positive(), duration.refine((ms) => ms > 0, { error: 'must be longer than 0' })],
  { error: describeBadDuration },
);

const lengthSchema = z.union([...durationOrMsSchema.options, z.literal('auto')], {
  error: describeBadDuration,
});

export const integerAtLeast = (min: number) => z.int().min(min);

const nonEmptyString = z.string().min(1);

const systemInputSchema = z.custom<string | System>(
  (value) =>
    typeof value === 'string'
      ? value !== ''
      : typeof value === 'object' && value !== null && !Array.isArray(value),
  { error: 'expected the name or path of a system, or an object from defineSystem()' },
);

const forCodeAndProject = <T extends z.ZodType>(schema: T, description: string) => ({
  code: schema,
  project: schema.optional().describe(description),
});

export const runOptionDefinitions = {
  suite: {
    flag: ['--suite <name>', 'run every scenario in a suite (see flatline list suites)'],
    code: z.string(),
    project: nonEmptyString.optional().describe('A suite to run in addition to `scenarios`.'),
  },
  detectors: {
    flag: [
      '-d, --detector <spec...>',
      'detectors to compare, such as fixed:5s, phi:threshold=3, system:akka or ./my-detector.ts (default: set by the scenario)',
    ],
    code: z.array(z.custom<DetectorInput>(() => true)).min(1),
    project: z
      .array(nonEmptyString)
      .min(1)
      .optional()
      .describe('Detectors to compare, in the same syntax as `-d` (default: set by each scenario).'),
  },
  patterns: {
    flag: [
      '-p, --pattern <spec...>',
      'protocols to compare, such as swim, ring:successors=2 or ./my-pattern.ts (default: set by the scenario)',
    ],
    code: z.array(z.string()).min(1),
  },
  interval: {
    flag: [
      '--interval <times>',
      "heartbeat interval, or several to compare under the same faults, such as '50ms|100ms|1s' (default: set by the scenario)",
    ],
    code: apiIntervalsSchema,
    project: fileIntervalsSchema
      .optional()
      .describe(
        'Heartbeat interval, or several to compare under the same faults: `50ms|100ms|1s` or a list (default: set by each scenario).',
      ),
  },
  budget: {
    flag: [
      '--budget <rate>',
      'highest acceptable false-positive rate per link, such as 1/month, or for all links, such as "1/day per cluster". The fastest configuration within it is the best. It never fails the run. --fit takes several, such as "1/h|1/day" (default: your threshold on false_positive_rate, or 1/h)',
    ],
    ...forCodeAndProject(
      budgetSchema,
      'False-positive budget per link, such as `1/month`, or for all links, such as `1/day per cluster`. It chooses the best configuration, and never fails a run. With `fit`, it can list several, such as `1/h|1/day` (default: the threshold on `false_positive_rate`, or 1/h).',
    ),
  },
  fit: {
    flag: [
      '--fit',
      'tune each detector to the budget in a simulation, then rank them on other trials. Parameters that you set stay fixed',
    ],
    ...forCodeAndProject(
      z.boolean(),
      'Tune each detector to the budget in a simulation, then rank them on other trials (default: false).',
    ),
  },
  steadyState: {
    flag: [
      '--steady-state',
      'with --fit: tune for the scenarios exactly as they are. By default, the budget must also hold when their faults are rarer, or begin after a quiet period',
    ],
    ...forCodeAndProject(
      z.boolean(),
      'With `fit`: tune for the scenarios exactly as they are, and not also for milder networks (default: false).',
    ),
  },
  system: {
    flag: [
      '--system <spec...>',
      "your own file, such as ./heartbeat.mjs, or real systems to start, such as redis-sentinel. 'etcd:election-timeout=1s|2s' compares several values (see flatline list systems)",
    ],
    code: z.union([systemInputSchema, z.array(systemInputSchema).min(1)]),
    project: z
      .union([nonEmptyString, z.array(nonEmptyString).min(1)])
      .optional()
      .describe(
        'Your own file, or real systems to start and compare, such as `redis-sentinel`, or `etcd:election-timeout=1s|2s` for several values. Only a file of your own can be combined with `cluster`.',
      ),
  },
  settings: {
    flag: [
      '--settings <file>',
      'with --system: file to read the settings from; applies to every system in the run (default: the system’s defaults)',
    ],
    ...forCodeAndProject(
      nonEmptyString,
      'With `system`: the file to read its settings from, relative to the config file (default: the system’s defaults).',
    ),
  },
  kernelNetwork: {
    flag: [
      '--kernel-network',
      'with --system: run a connection system in Linux network namespaces instead of through Toxiproxy, so that TCP keepalive, packet loss and UDP work. Needs no root',
    ],
    ...forCodeAndProject(
      z.boolean(),
      'With `system`: run a connection system in Linux network namespaces instead of through Toxiproxy (default: false).',
    ),
  },
  ignoreUnread: {
    flag: [
      '--ignore-unread',
      'continue even if a settings file or log has lines that flatline cannot parse and that might change the result',
    ],
    code: z.boolean(),
  },
  useDefaults: {
    flag: [
      '--use-defaults',
      'if flatline finds no known setting in the settings file, continue with the system’s defaults',
    ],
    code: z.boolean(),
  },
  patience: {
    flag: [
      '--patience <time...>',
      'with --system: start one writing client for each of these request timeouts, such as 500ms 5s. The metric write_outage describes the first client. By default, one client uses 500ms, and a second one uses the timeout of the system’s usual client library, if that is known',
    ],
    ...forCodeAndProject(
      z.array(durationOrMsSchema).min(1).max(8),
      'With `system`: client request timeouts. Each timeout gets its own client (default: 500ms, plus the timeout of the system’s usual client).',
    ),
  },
  pace: {
    flag: [
      '--pace <time>',
      'with --system: interval between the writes of each client, up to 80ms. A longer interval puts less load on the host, but measures write downtime less precisely (default: 20ms)',
    ],
    code: durationOrMsSchema,
  },
  keepLogs: {
    flag: [
      '--keep-logs',
      'with --system: keep the node logs of every trial and the event log of every live trial (default: node logs only for trials that ended with an error or missed a failover, and event logs only for failed trials)',
    ],
    code: z.boolean(),
  },
  keepPayloads: {
    flag: [
      '--keep-payloads',
      'with --system: show the first 64 characters of each message in event logs and timelines, without what looks like a secret (default: only sizes)',
    ],
    code: z.boolean(),
  },
  network: {
    flag: [
      '--network <network>',
      'network conditions for the run. Pass a trace (a file of recorded heartbeats) to replay its delays and losses. Or add delays: pass a round-trip time, such as 55ms, or regions, such as azure:eastus,westeurope or my-sites.csv:berlin,paris (default: set by the scenario)',
    ],
    ...forCodeAndProject(
      nonEmptyString,
      'A trace whose delays and gaps the links replay, a round-trip time such as `55ms`, or regions to spread the nodes across, such as `azure:eastus,westeurope`. Paths are relative to the config file.',
    ),
  },
  simulate: {
    flag: [
      '--simulate [time]',
      'simulate the run instead of starting live processes. --simulate 10h is short for --simulate --observe 10h. --simulate auto lasts as long as the thresholds and the budget need',
    ],
    code: z.union([z.boolean(), lengthSchema]),
  },
  observe: {
    flag: [
      '--observe <time>',
      'total time to observe each scenario, such as 10m, including crashes but not the warm-up. flatline runs whole trials until this time is filled',
    ],
    code: lengthSchema,
    project: observedTimeSchema
      .optional()
      .describe(
        'Total time to observe each scenario, such as `10m`, including crashes but not the warm-up. Sets the number of trials. With `auto`, a simulation lasts as long as its thresholds and the budget need.',
      ),
  },
  trials: {
    flag: ['--trials <number>', 'number of trials per scenario (default: set by the scenario)'],
    ...forCodeAndProject(integerAtLeast(1), 'Number of trials per scenario (default: set by each scenario).'),
  },
  searchFor: {
    flag: [
      '--search-for <time>',
      'with --simulate: run trials of a chaos search for this much real time, such as 10m, instead of a number of trials',
    ],
    code: durationOrMsSchema,
  },
  seed: {
    flag: ['--seed <number>', 'random seed (default: set by the scenario)'],
    ...forCodeAndProject(integerAtLeast(0), 'Random seed (default: set by each scenario).'),
  },
  knownFailures: {
    flag: [
      '--known-failures <names>',
      'comma-separated failures to accept. They only warn, so the run fails only on new failures. Name each by its printed cause, by scenario/check/end or scenario/check, or by a scenario or a rule. Can be repeated',
    ],
    ...forCodeAndProject(
      z.array(nonEmptyString),
      'Failures that are known, each as the cause that a failure prints, `scenario/check/end`, `scenario/check`, a scenario or a rule. They only warn, so the run fails only on new failures.',
    ),
  },
  failOnWarnings: {
    flag: [
      '--fail-on-warnings <names>',
      'comma-separated warnings that fail the run, each as a rule, a scenario or scenario/check, or all. Can be repeated',
    ],
    ...forCodeAndProject(
      z.array(nonEmptyString),
      'Warnings that fail the run, each as a rule, a scenario or `scenario/check`, or `all`.',
    ),
  },
  jobs: {
    flag: [
      '-j, --jobs <number>',
      'maximum number of trials to run in parallel (default: based on the number of CPU cores)',
    ],
    ...forCodeAndProject(
      integerAtLeast(1),
      'Maximum number of trials to run in parallel (default: based on the number of CPU cores).',
    ),
  },
  workers: {
    flag: [
      '--workers <address>',
      'distribute the work to workers through this Redis or Valkey server, such as redis://host:6379 (see flatline worker --help)',
    ],
    code: z.string(),
  },
} as const;

/**
 * A schema for how a run treats inconclusive checks. A flag, `run()` or the config file sets it for the whole
 * run.
 */
export const inconclusivePolicySchema = z.enum(['pass', 'warn', 'fail']);

export const DEFAULT_INCONCLUSIVE_POLICY = 'fail';
