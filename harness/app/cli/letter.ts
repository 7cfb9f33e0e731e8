/**
 * `flatline letter`: summarizes a week of `flatline watch` as a chat message. It is meant to run from cron.
 */

import { Command, InvalidArgumentError } from '@commander-js/extra-typings';
import { formatUnreadInputFlags } from '../../base/unread.ts';
import { localTimeZone } from '../../base/util/host.ts';
import {
  formatUsingDefaultsNotice,
  prependNoticeToHeadline,
} from '../../catalogue/systems/settings/notices.ts';
import type { CurrentConfigurationFlags } from '../api/setting-in-use.ts';
import {
  IGNORE_UNREAD_FLAG_HELP,
  parseDurationFlag,
  parseTimeZoneFlag,
  USE_DEFAULTS_FLAG_HELP,
} from './options.ts';
import { runInterruptibly, type Terminal } from './terminal.ts';

const HELP = `
Examples
  Summarize the last seven days, and recommend whether to change the settings:
    flatline letter

  Print the weekly summary every Monday at 08:00 (a crontab line):
    0 8 * * 1  cd /srv/flatline && npx --no -- flatline letter

Exit codes (the same as for flatline tune)
  0  no change of settings is recommended
  1  a change of settings is recommended
  2  there is too little data for a recommendation
  3  no configuration meets the targets`;

export function letterCommand(terminal: Terminal) {
  return new Command('letter')
    .argument('[folder]', 'directory that flatline watch records to', '.flatline/watch')
    .option(
      '--system <name>',
      'the system that you run, such as akka (default: the system that was passed to flatline watch)',
    )
    .option(
      '--settings <file>',
      "settings file of the system named by --system (default: the system's defaults)",
    )
    .option('--ignore-unread', IGNORE_UNREAD_FLAG_HELP)
    .option('--use-defaults', USE_DEFAULTS_FLAG_HELP)
    .option(
      '-d, --detector <spec>',
      'the detector that you use now, such as fixed:timeout=5s; an alternative to --system',
    )
    .option(
      '--interval <duration>',
      'with --detector: the heartbeat interval (default: 1s)',
      parseDurationFlag,
    )
    .option(
      '--target <target...>',
      'with --system: recommend settings that meet these targets, such as "false_positive_rate < 1/d" (see flatline tune --help)',
    )
    .option(
      '--until <time>',
      'end of the seven days to summarize, in UTC, such as 2026-12-21 or 2026-12-21T08:00 (default: now)',
      parseUtcDate,
    )
    .option(
      '--time-zone <name>',
      'time zone of the weekly summary, such as Europe/Berlin (default: the local time zone)',
      parseTimeZoneFlag,
    )
    .option('--json', 'print the weekly summary as JSON')
    .addHelpText('after', HELP)
    .action(async (folder, { json, until = Date.now(), target = [], timeZone: zone, ...setting }) => {
      const { resolveCurrentConfiguration, withRecordedConfiguration } = await import(
        '../api/setting-in-use.ts'
      );
      const { SYSTEM_MODEL_PREFIX } = await import('../../candidates/loading/lineups.ts');
      const { requireLatestTraceHeader, computeWeeklyLetter } = await import(
        '../../operations/letter/letter.ts'
      );
      const { renderWeeklyLetter } = await import('../../operations/letter/report.ts');
      const { parseTargets } = await import('../../judge/tuning/targets.ts');
      const { decisionToExitCode } = await import('./tune/output.ts');
      const { system, settings, detector, ignoreUnread, useDefaults } = setting;
      const effectiveFlags = withRecordedConfiguration<CurrentConfigurationFlags>(
        setting,
        requireLatestTraceHeader(folder, setting),
      );
      // `-d system:x` is another way to write `--system x`. A system's settings determine its heartbeat
      // interval, so `interval` is dropped.
      const normalizedFlags: CurrentConfigurationFlags =
        effectiveFlags.system === undefined && effectiveFlags.detector?.startsWith(SYSTEM_MODEL_PREFIX)
          ? {
              system: effectiveFlags.detector.slice(SYSTEM_MODEL_PREFIX.length),
              settings,
              ignoreUnread,
              useDefaults,
            }
          : effectiveFlags;
      const inUse = await resolveCurrentConfiguration(normalizedFlags);
      const notice = formatUsingDefaultsNotice(inUse.settingsFile);
      for (const note of inUse.settingsFile?.notes ?? []) terminal.log(note);
      const request = { folder, until, setting: inUse, system: inUse.system };
      const targets = parseTargets(target);
      await runInterruptibly(terminal, 'stopping', async (stop) => {
        const letter = await computeWeeklyLetter({ ...request, targets, stop });
        const flags = Object.entries({ system, settings, detector }).flatMap(([name, value]) =>
          value === undefined ? [] : [`--${name}`, value],
        );
        const text = renderWeeklyLetter(letter, {
          system: inUse.system?.system,
          timeZone: zone ?? localTimeZone(),
          flags: [...flags, ...formatUnreadInputFlags(setting)],
        });
        if (json) terminal.print(JSON.stringify({ ...letter, defaultsNotice: notice }));
        else terminal.stdout.write(prependNoticeToHeadline(notice, text));
        const isDecided = letter.week !== null && letter.noAdvice === undefined;
        terminal.exitCode = decisionToExitCode(
          letter.advice ?? { decision: isDecided ? 'keep' : 'too little data' },
        );
      });
    });
}

/** Parses an ISO date or date-time into ms since the Unix epoch. A time without a zone is UTC. */
function parseUtcDate(text: string): number {
  const hasZone = !text.includes(':') || /(?:Z|[+-]\d\d:?\d\d)$/.test(text);
  const at = /^\d{4}-\d\d-\d\d/.test(text) ? Date.parse(hasZone ? text : `${text}Z`) : Number.NaN;
  if (Number.isNaN(at)) throw new InvalidArgumentError('use a date such as 2026-12-21 or 2026-12-21T08:00');
  return at;
}
