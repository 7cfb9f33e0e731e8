/**
 * `flatline run --watch`: shows live trials in the interactive view of `flatline watch`. The run's progress
 * output is held back until the view closes.
 */

import { quoteShellArgument } from '../../../base/platform/quoting.ts';
import { FlatlineError } from '../../../base/util/errors.ts';
import type { PeerSnapshot } from '../../../operations/watch/reports/snapshot.ts';
import type { SelectedRunPlan } from '../../config/select.ts';
import { createProgressDisplay } from '../progress/index.ts';
import type { ProgressDisplay } from '../progress/line.ts';
import { Terminal } from '../terminal.ts';
import { InteractiveWatchView, supportsFullScreen } from './view.ts';
import { LiveRunViewModel } from './watched-run.ts';

export async function createWatchProgressDisplay(
  selected: SelectedRunPlan,
  terminal: Terminal,
): Promise<ProgressDisplay> {
  const run = await LiveRunViewModel.of(selected.scenarios);
  if (run.isEmpty)
    throw new FlatlineError(
      'conflicting-options',
      'nothing to watch: this run has no detector that evaluates heartbeats live',
      {
        where: 'flag --watch',
        fix: 'remove --watch, or run a live scenario with a built-in detector',
      },
    );
  if (!supportsFullScreen(terminal)) return createProgressDisplay(selected, terminal);
  let view: InteractiveWatchView | undefined;
  const heldOutput: string[] = [];
  const stderr = {
    write: (text: string) => (view ? heldOutput.push(text) : terminal.stderr.write(text)),
  };
  const { stdout, env } = terminal;
  const lines = createProgressDisplay(selected, new Terminal({ stdout, stderr, env }));
  const close = (): void => {
    view?.close();
    view = undefined;
    terminal.stderr.write(heldOutput.splice(0).join(''));
  };
  const explain = async ({ name }: PeerSnapshot): Promise<string> =>
    `After the run, explain this peer's last incident with:\n  flatline explain latest --peer ${quoteShellArgument(name)}`;
  let isWanted = true;
  const leave = (): void => {
    isWanted = false;
    close();
  };
  return {
    ...lines,
    recording: (folder, engine, cluster) => {
      run.recordsTo(folder);
      lines.recording(folder, engine, cluster);
    },
    begun: (trial) => {
      lines.begun(trial);
      if (run.begin(trial) && isWanted)
        view ??= new InteractiveWatchView({ snapshot: () => run.snapshot(), explain, leave }, terminal);
    },
    ended: (trial, how, why) => {
      run.end(trial);
      lines.ended(trial, how, why);
    },
    judging: () => {
      close();
      lines.judging();
    },
    close: async () => {
      close();
      await lines.close();
    },
  };
}
