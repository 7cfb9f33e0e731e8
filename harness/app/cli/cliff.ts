/** `flatline cliff`: finds the shortest pause or delay at which a configuration suspects a live node. */

import { isDeepStrictEqual } from 'node:util';
import { Argument, Command, Option } from '@commander-js/extra-typings';
import type { Ms } from '../../base/model/cluster.ts';
import { formatHeartbeatRhythm, pickExchange } from '../../base/model/exchange.ts';
import { formatDuration, formatDurationExact } from '../../base/util/format-time.ts';
import { pluralize } from '../../base/util/text.ts';
import { formatPercent } from '../../base/util/units.ts';
import type { HeartbeatRhythm, TippingPoint } from '../api/cliff.ts';
import { runOptionDefinitions } from '../config/run-options.ts';
import { createIntervalJitterOption, createRoundTripOption } from './exchange-flags.ts';
import { parseDurationFlag, wholeNumberParser } from './options.ts';
import { runInterruptibly, type Terminal } from './terminal.ts';

const HELP = `
Examples:
  flatline cliff pause -d fixed:timeout=5s phi --interval 1s --simulate
  flatline cliff pause --system redis-sentinel:down-after-milliseconds=2000 \\
    --step 500ms --up-to 4s --trials 1`;

export function cliffCommand(terminal: Terminal) {
  return new Command('cliff')
    .addArgument(
      new Argument('<what>', 'the fault to vary: a process pause or a network delay').choices([
        'pause',
        'delay',
      ] as const),
    )
    .option(...runOptionDefinitions.detectors.flag)
    .addOption(new Option(...runOptionDefinitions.system.flag).conflicts(['detector', 'simulate']))
    .option('--simulate', 'simulate the trials instead of starting live processes')
    .addOption(durationOption('--interval <time>', 'heartbeat interval', 100).conflicts('system'))
    .addOption(createRoundTripOption().conflicts('system'))
    .addOption(createIntervalJitterOption().conflicts('system'))
    .addOption(durationOption('--step <time>', 'precision of the result', 100))
    .option(
      '--up-to <time>',
      'longest pause or delay to try (default: 10s, or past the longest timeout, up to 1h)',
      parseDurationFlag,
    )
    .option(
      '--trials <number>',
      'number of trials for each pause or delay that is tried',
      wholeNumberParser(1),
      10,
    )
    .option('--seed <number>', 'random seed (default: 42)', wholeNumberParser(0))
    .option('--json', 'print the result as JSON')
    .addHelpText('after', HELP)
    .action(async (what, flags, command) => {
      const { detector: detectors, system, simulate, interval, step, trials, seed, json } = flags;
      const { chooseDefaultMaxFaultLength, findTippingPoints, usesToleratedPause } = await import(
        '../api/cliff.ts'
      );
      const exchange = pickExchange({ roundTrip: flags.roundTrip, jitter: flags.intervalJitter });
      const isIntervalChosen = command.getOptionValueSource('interval') === 'cli';
      const { log } = terminal;
      await runInterruptibly({ env: terminal.env, log }, 'stopping', async (signal) => {
        const upTo =
          flags.upTo ??
          (await chooseDefaultMaxFaultLength(
            { system, detectors, interval, isIntervalChosen, ...exchange },
            step,
          ));
        const trying = (length: number): void => log(`trying a ${what} of ${formatDurationExact(length)}`);
        const request = {
          what,
          detectors,
          system,
          simulate,
          interval,
          isIntervalChosen,
          ...exchange,
          step,
          upTo,
          trials,
          seed,
          signal,
          trying,
        };
        const cliffs = await findTippingPoints({ ...request, ...(!simulate && { log }) });
        const hasDetectors = !system && cliffs.some(({ heartbeat }) => !heartbeat);
        const shared = hasDetectors ? { interval, ...exchange } : findSharedHeartbeat(cliffs);
        if (json) {
          terminal.print(JSON.stringify({ what, ...shared, step, upTo, trials, cliffs }));
          return;
        }
        const describe = (cliff: TippingPoint): string =>
          describeTippingPoint(what, step, cliff) + describeConditions(cliff);
        const byHeading = Map.groupBy(cliffs, ({ heartbeat }) =>
          heartbeat
            ? `With a ${formatRhythm(heartbeat)} (the model’s own):`
            : `With a ${formatRhythm({ interval, ...exchange })} (--interval):`,
        );
        const lines = system
          ? cliffs.map(describe)
          : [...byHeading].flatMap(([heading, group]) => [heading, ...group.map(describe)]);
        const basis = usesToleratedPause(request)
          ? `A tolerated pause follows from the detector’s deadlines. False positives are counted in ${pluralize(trials, 'trial')}.`
          : describeConfidence(what, trials);
        terminal.print([...lines, '', basis, ''].join('\n'));
      });
    });
}

/** Creates an option that takes a duration. The help shows its default with a unit, as in "100ms". */
function durationOption<Flags extends string>(flags: Flags, description: string, fallback: Ms) {
  return new Option(flags, description)
    .argParser(parseDurationFlag)
    .default(fallback, formatDuration(fallback));
}

/**
 * Returns the note on how certain the result is. Even if no trial had a false positive, the probability of a
 * false positive is only known to be below an upper bound.
 */
function describeConfidence(what: string, trials: number): string {
  const bound = formatPercent(1 - 0.05 ** (1 / trials));
  return [
    `Each duration was tested in ${pluralize(trials, 'trial')}.`,
    `Even if a ${what} caused no false positive here, the chance that it causes one in a trial may be up to ${bound} (95% confidence).`,
  ].join('\n');
}

function describeTippingPoint(what: string, step: Ms, { label, survived, tipped }: TippingPoint): string {
  const toleratedText = `${label} tolerates a ${what} of ${formatDurationExact(survived)}`;
  if (!tipped) return `${toleratedText} or more. To try longer ones, raise --up-to.`;
  const falsePositiveCount = `(${pluralize(tipped.falsePositives, 'false positive')})`;
  if (tipped.length === 0)
    return `${label} suspects live nodes even without a ${what} ${falsePositiveCount}.`;
  const length = formatDurationExact(tipped.length);
  if (tipped.length - survived > 1.5 * step) {
    const limit = survived === 0 ? `under ${formatDurationExact(step)}` : formatDurationExact(survived);
    return `${label} tolerates a ${what} of ${limit}. A longer one can cause a false positive, which the trials first showed at ${length}.`;
  }
  return survived === 0
    ? `${label} does not tolerate even a ${what} of ${length} ${falsePositiveCount}.`
    : `${toleratedText}, but not ${length} ${falsePositiveCount}.`;
}

function describeConditions({ isUnsettled, assumes }: TippingPoint): string {
  const settling = isUnsettled ? ' It had not settled, so it may tolerate less later.' : '';
  return assumes === undefined ? settling : `${settling} This assumes that ${assumes}.`;
}

function formatRhythm(heartbeat: HeartbeatRhythm): string {
  return formatHeartbeatRhythm([heartbeat], formatDuration(heartbeat.interval));
}

function findSharedHeartbeat(cliffs: readonly TippingPoint[]): HeartbeatRhythm | undefined {
  const first = cliffs[0]?.heartbeat;
  return cliffs.every(({ heartbeat }) => isDeepStrictEqual(heartbeat, first)) ? first : undefined;
}
