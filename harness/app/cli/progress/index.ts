/** Shows the progress of a run on standard error: as one line on a screen, and as a log elsewhere. */
import { describeFindings } from '../../../../reports/findings/index.ts';
import { formatAbbreviatedList } from '../../../../reports/wording/text.ts';
import type { HeartbeatOrigin } from '../../../base/model/cluster.ts';
import type { PlannedScenario } from '../../../base/model/planned-scenario.ts';
import { getReportedOrigin } from '../../../base/model/scenario-identity.ts';
import { type EndedScenario, silentProgress } from '../../../base/progress.ts';
import { sum } from '../../../base/stats/arrays.ts';
import { formatDuration, formatDurationCoarse } from '../../../base/util/format-time.ts';
import { wrapText } from '../../../base/util/text.ts';
import { isSimulatedShortForm } from '../../../judge/scoring/totals/summary.ts';
import { createProgressEmitter } from '../../api/progress.ts';
import type { SelectedRunPlan } from '../../config/select.ts';
import type { Terminal } from '../terminal.ts';
import type { ProgressDisplay } from './line.ts';
import { createLiveProgress } from './live.ts';
import { createSimulationProgress } from './simulated.ts';
import { formatTrialOutcome } from './trial-text.ts';

/** The display for `--quiet`, which shows nothing. Failed trials still appear in the result. */
export const quietProgressDisplay: ProgressDisplay = { ...silentProgress, close: async () => undefined };

/**
 * Creates the progress display of a run. A run replays traces first, then simulates, then runs live trials,
 * and each stage has its own display. Titles omit the name of the only project.
 */
export function createProgressDisplay(
  { scenarios, traces }: SelectedRunPlan,
  terminal: Terminal,
): ProgressDisplay {
  const [project, ...otherProjects] = new Set(scenarios.map((planned) => planned.project));
  const prefix = `${project} › `;
  const shorten = (title: string): string =>
    otherProjects.length === 0 && title.startsWith(prefix) ? title.slice(prefix.length) : title;
  const shortenEnded = <Ended extends EndedScenario>(ended: Ended): Ended => ({
    ...ended,
    scenario: { ...ended.scenario, title: shorten(ended.scenario.title) },
  });
  const scenariosOn = (origin: HeartbeatOrigin): PlannedScenario[] =>
    scenarios
      .filter((planned) => getReportedOrigin(planned) === origin && !isSimulatedShortForm(planned))
      .map((planned) => ({ ...planned, title: shorten(planned.title) }));
  const displays: Record<HeartbeatOrigin, ProgressDisplay> = {
    simulated: createSimulationProgress(scenariosOn('simulated'), terminal),
    live: createLiveProgress(scenariosOn('live'), terminal),
    real: createLiveProgress(scenariosOn('real'), terminal),
    recorded: createReplayLog(terminal),
  };
  const first = (['simulated', 'live', 'real'] as const).find((cluster) => scenariosOn(cluster).length > 0);
  let current = displays[traces.length > 0 ? 'recorded' : (first ?? 'live')];
  return {
    log: (line) => current.log(line),
    step: (line) => (current.step ?? current.log)(line),
    working: terminal.working,
    recording: (folder, engine, cluster) => {
      if (current !== displays[cluster]) void current.close();
      current = displays[cluster];
      current.recording(folder, engine, cluster);
    },
    estimated: (wallTime) => current.estimated?.(wallTime),
    begun: (trial) => current.begun({ ...trial, scenario: shorten(trial.scenario) }),
    ended: (trial, how, why) => current.ended({ ...trial, scenario: shorten(trial.scenario) }, how, why),
    cutShort: (scenario, stop, reproduceCommand) =>
      current.cutShort?.(shorten(scenario), stop, reproduceCommand),
    advancing: (reached) => current.advancing?.(reached),
    triedVariant: () => current.triedVariant?.(),
    searching: (state) => current.searching?.(state),
    found: (violation) => current.found?.({ ...violation, scenario: shorten(violation.scenario) }),
    judged: (ended) => current.judged?.(shortenEnded(ended)),
    answered: (result) => {
      void current.close();
      // Only a terminal gets the first finding early. A log gets it from the final report anyway.
      const answers = terminal.stderr.isTTY ? describeFindings(result).slice(0, 1) : [];
      const paragraphs = [
        ...answers.map(({ text, brief }) => brief || text),
        describeLiveRepeats(scenariosOn('live')),
      ];
      for (const text of paragraphs) current.log(['', ...wrapText(text, WIDTH)].join('\n'));
      current.log('');
    },
    judging: () => current.judging(),
    close: () => current.close(),
  };
}

const WIDTH = 80;

/**
 * Returns the message that is shown after the simulated results. It says that the remaining live trials only
 * check the simulator, so the user may stop the run.
 */
function describeLiveRepeats(repeated: readonly PlannedScenario[]): string {
  const length = sum(repeated.flatMap(({ trials, planOf }) => trials.map((trial) => planOf(trial).end)));
  const names = formatAbbreviatedList([...new Set(repeated.map(({ name }) => name))]);
  return `Now running ${names} live, to check the simulator (up to ${formatDurationCoarse(length)}, plus up to 4 minutes to install Toxiproxy on first use). Ctrl-C stops here and keeps the results.`;
}

function createReplayLog({ log }: Terminal): ProgressDisplay {
  return {
    ...quietProgressDisplay,
    log,
    ended: (trace, how) => {
      const { scenario, length } = trace;
      log(
        how === 'complete'
          ? `✓ ${scenario}: replayed ${formatDuration(length)}`
          : formatTrialOutcome(trace, how),
      );
    },
  };
}

/**
 * Wraps a display so that it also prints each event of the run as a line of JSON, for the `jsonl` reporter.
 */
export function withJsonEventLines(display: ProgressDisplay, print: (line: string) => void): ProgressDisplay {
  const events = createProgressEmitter((event) => print(JSON.stringify(event)));
  return {
    ...display,
    recording: (...how) => {
      display.recording(...how);
      events.recording(...how);
    },
    begun: (trial) => {
      display.begun(trial);
      events.begun(trial);
    },
    ended: (...how) => {
      display.ended(...how);
      events.ended(...how);
    },
    judging: () => {
      display.judging();
      events.judging();
    },
  };
}
