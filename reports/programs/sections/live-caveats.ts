/** Says what a live run of a connection system could not do, or did differently. */
import type { CommandCaveat, Result, ScenarioResult } from '../../../harness/base/result.ts';
import { createTextBlock, type ReportBlock } from '../../model.ts';

interface Caveat {
  readonly label: string;
  readonly text: string;
  appliesTo(scenario: ScenarioResult): boolean | undefined;
}

function hasCommandCaveat(caveat: CommandCaveat): Caveat['appliesTo'] {
  return ({ commandCaveats }) => commandCaveats?.includes(caveat);
}

const CAVEATS: readonly Caveat[] = [
  {
    label: 'Aimed coarsely',
    text: 'A live fault can strike inside a message, but not between two packets. For Node.js programs, --simulate tries every step, and silence too.',
    appliesTo: ({ isAimedLive }) => isAimedLive,
  },
  {
    label: 'Stalled with SIGSTOP',
    text: 'This stops all threads of a command, not only its event loop.',
    appliesTo: hasCommandCaveat('stall-stops-all-threads'),
  },
  {
    label: 'Not checked for no-storm',
    text: 'Toxiproxy cannot see the refused attempts of a command; --kernel-network can.',
    appliesTo: hasCommandCaveat('refused-attempts-unseen'),
  },
];

export function buildLiveCaveatBlocks({ scenarios }: Result): ReportBlock[] {
  return CAVEATS.flatMap(({ label, text, appliesTo }) => {
    const titles = scenarios.filter(appliesTo).map(({ title }) => title);
    return titles.length > 0 ? createTextBlock(`${label}: ${titles.join(', ')}. ${text}`) : [];
  });
}
