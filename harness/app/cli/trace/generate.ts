import { basename, extname } from 'node:path';
import { Command } from '@commander-js/extra-typings';
import { quoteShellArgument } from '../../../base/platform/quoting.ts';
import { type DistributionFamily, distributionFamilies } from '../../../base/stats/distributions.ts';
import { Rng } from '../../../base/stats/random.ts';
import { escapeForTerminal, escapeToSingleLine } from '../../../base/util/escape.ts';
import { formatDuration } from '../../../base/util/format-time.ts';
import { flatlineVersion } from '../../../base/util/host.ts';
import { formatPercent } from '../../../base/util/units.ts';
import { waitForSignalHandlers } from '../../../run/cluster/simulated/turn.ts';
import { buildModelFromFlags, formatModelFlags } from '../../../trace/generate/flags.ts';
import { generateHeartbeats } from '../../../trace/generate/generate.ts';
import { meanHeartbeatInterval, namedTraceModels, type TraceModel } from '../../../trace/generate/models.ts';
import {
  MEDIAN_ROUND_TRIP_CAVEAT,
  resolveDistance,
  type SelectedRegions,
} from '../../../trace/generate/regions/regions.ts';
import type { TraceMetadata } from '../../../trace/trace.ts';
import { createTraceWriter, type TraceWriter } from '../../../trace/write.ts';
import { wholeNumberParser } from '../options.ts';
import { runInterruptibly, type Terminal } from '../terminal.ts';

const LINK = { from: 'sender', to: 'observer' };
const HELP = `
Models:
${Object.entries(namedTraceModels)
  .map(([name, { description }]) => `  ${name.padEnd(12)} ${description}`)
  .join('\n')}
Flags such as --loss override that part of the model. To remove a part, pass \`none\`, as in --loss none.

Distributions, such as lognormal:median=20ms,sigma=0.5 (a plain duration such as 20ms means a constant delay):
${Object.entries(distributionFamilies).map(formatDistributionHelp).join('\n')}
  Every distribution also accepts shift, a fixed time that is added to each delay.

Burst loss follows the Gilbert model: the link alternates between a good state and a bad state that drops every packet.
  mean=4,rate=0.5%        bursts of 4 heartbeats on average, 0.5% of all heartbeats lost
  enter=0.1%,leave=25%    probability per heartbeat of entering and leaving the bad state

The same options and seed produce the same trace. Delay, loss and the other parts of the model draw their random numbers independently. For example, changing --delay does not change which packets --loss drops.`;

function formatDistributionHelp([name, { why, params, quantiles }]: [string, DistributionFamily]): string {
  const allParams = { ...params, ...(quantiles && { 'p50, …': quantiles }) };
  const settings = Object.entries(allParams).map(
    ([param, { effect }]) => `    ${param.padEnd(10)} ${effect}`,
  );
  return [`  ${name.padEnd(12)} ${why}`, ...settings].join('\n');
}

export function generateCommand(terminal: Terminal) {
  return new Command('generate')
    .description('Generate a trace from a model of a sender and a network')
    .option(
      '--model <name>',
      `built-in network model to start from: ${Object.keys(namedTraceModels).join(', ')}`,
    )
    .option('--interval <duration>', 'heartbeat interval (default: 100ms)')
    .option('--count <number>', 'number of heartbeats (default: 100000)')
    .option('--for <duration>', 'duration of the trace, such as 1h (instead of --count)')
    .option(
      '--schedule <kind>',
      'when heartbeats are sent. absolute (default) keeps a fixed schedule. relative waits one interval after the previous heartbeat, so one late heartbeat shifts all later ones',
    )
    .option('--send-jitter <distribution>', 'how late each heartbeat is sent (default: on time)')
    .option(
      '--delay <distribution>',
      'network delay; replaces the delay of --model. With --network, it is added to the delay between the regions (default: the delay of --model or --network, otherwise 1ms)',
    )
    .option(
      '--network <distance>',
      'set the delay to half of a round-trip time, such as 55ms, or of the longest between regions, such as azure:eastus,westeurope or my-sites.csv:berlin,paris; --delay is added on top',
    )
    .option(
      '--correlation <number>',
      'how closely each delay follows the previous one, from 0 (independent) to just below 1 (default: 0)',
    )
    .option('--loss <percent>', 'independent packet loss, such as 1% (default: none)')
    .option(
      '--bursts <settings>',
      'burst loss, such as mean=4,rate=0.5% or enter=0.1%,leave=25% (default: none)',
    )
    .option(
      '--stall <settings>',
      'pauses of the sender, such as every=10m,for=1s or every=5m,for=lognormal:median=700ms,sigma=0.8. Add ",skip" to drop the heartbeats that were due during a pause. Add ",regular" to pause at fixed instead of random intervals (default: none)',
    )
    .option(
      '--outage <settings>',
      'network outages, such as every=1h,for=30s or every=6h,for=exponential:mean=30s. Add ",hold" to deliver heartbeats after the outage instead of losing them. Add ",regular" for outages at fixed instead of random intervals (default: none)',
    )
    .option('--fifo', 'deliver heartbeats in order')
    .option(
      '--tcp',
      'model a persistent TCP connection: lost heartbeats are retransmitted. Retransmission backoff can make the silence nearly twice as long as the outage that caused it',
    )
    .option('--seed <number>', 'random seed', wholeNumberParser(0), 1)
    .requiredOption('-o, --out <file>', 'trace file to write, such as wan.fltrace')
    .option('--force', 'replace an existing trace')
    .option('--json', 'print a summary as JSON')
    .addHelpText('after', HELP)
    .action(async ({ seed, out, force, json, network: named, ...flags }) => {
      const network = named === undefined ? undefined : resolveDistance(named);
      const regionsUsed = network?.pairs && network;
      const { model, count, source } = buildModelFromFlags(flags, network?.roundTrip);
      const regions = named === undefined ? '' : ` --network ${quoteShellArgument(named)}`;
      const sources = [source, regionsUsed && describeRoundTrip(regionsUsed)]
        .filter(Boolean)
        .map((text) => `; ${text}`);
      const reproduceFlags = formatModelFlags({
        ...flags,
        ...(flags.for === undefined && { count: String(count) }),
      });
      const about: TraceMetadata = {
        name: escapeToSingleLine(basename(out, extname(out))),
        interval: Number(meanHeartbeatInterval(model).toFixed(3)),
        sendTimes: 'stamped',
        clock: 'one simulated clock, shared by sender and observer',
        origin: `flatline ${flatlineVersion()} trace generate ${reproduceFlags}${regions} --seed ${seed}${sources.join('')}`,
        seed,
      };
      const counts = await runInterruptibly(terminal, 'stopping; nothing is saved', async (stop) => {
        const writer = createTraceWriter(out, about, force);
        try {
          return await writeGeneratedTrace(writer, model, count, new Rng(seed), stop);
        } catch (error) {
          writer.discard();
          throw error;
        }
      });
      terminal.print(
        json
          ? JSON.stringify({ file: out, about, network, ...counts })
          : formatSummary(escapeToSingleLine(out), counts),
      );
      if (regionsUsed && !json)
        terminal.print(
          escapeForTerminal(
            `${describeRoundTrip(regionsUsed)}\n${MEDIAN_ROUND_TRIP_CAVEAT} Add these with --model, --outage or --loss.`,
          ),
        );
    });
}

function describeRoundTrip({ pairs: [farthest], roundTrip, source }: SelectedRegions): string {
  return `The round-trip time between ${farthest!.between.join(' and ')} is ${formatDuration(roundTrip)} (${source}).`;
}

async function writeGeneratedTrace(
  writer: TraceWriter,
  model: TraceModel,
  count: number,
  random: Rng,
  stop: AbortSignal,
) {
  const observation = writer.startObservation(LINK);
  let heard = 0;
  let lost = 0;
  const generator = generateHeartbeats(model, count, LINK, random, {
    heard(seq, sentAt, at) {
      heard++;
      writer.heard(observation, seq, sentAt, at);
    },
    lost(seq, sentAt) {
      lost++;
      writer.lost(observation, seq, sentAt);
    },
  });
  for (;;) {
    const step = generator.next();
    if (step.done) {
      const { until, truth } = step.value;
      writer.events({ truth });
      writer.ended(observation, until);
      writer.finish();
      const stalls = truth.filter(({ cause }) => cause === 'stall').length;
      return { heard, lost, stalls, outages: truth.length - stalls, until };
    }
    await waitForSignalHandlers();
    stop.throwIfAborted();
  }
}

function formatSummary(
  out: string,
  { heard, lost, stalls, outages, until }: Awaited<ReturnType<typeof writeGeneratedTrace>>,
): string {
  const parts = [
    `${heard.toLocaleString('en')} heartbeats received, ${lost.toLocaleString('en')} lost (${formatPercent(lost / (heard + lost))})`,
    `${formatDuration(until)} long`,
    ...(stalls > 0 ? [`${stalls} pauses`] : []),
    ...(outages > 0 ? [`${outages} outages`] : []),
  ];
  return `${out}: ${parts.join(', ')}`;
}
