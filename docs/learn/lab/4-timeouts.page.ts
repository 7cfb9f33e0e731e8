/** Connects the experiments of chapter 4 (timeouts) to the controls of its page. */

import { pluralize } from '../../../harness/base/util/text.ts';
import {
  dayOfGaps,
  drawChange,
  drawGaps,
  drawTries,
  longerThan,
  recordChange,
  timeoutAt,
  tries,
} from './4-timeouts.ts';
import {
  $,
  choice,
  formatMeasuredSecondsNoBreak,
  guess,
  type Losses,
  latest,
  near,
  onDrag,
  pictureIn,
  reveal,
} from './shared.ts';

near('gaps', async () => {
  const stage = $('#gaps .stage');
  const input = $<HTMLInputElement>('#gaps input');
  const shortestTimeout = Number($('#gaps').dataset['answer']);
  const gaps = await dayOfGaps();
  const paint = pictureIn(stage);
  let touched = false;
  const draw = (): void => {
    const timeout = Number(input.value);
    const falsePositives = longerThan(gaps, timeout);
    $('#gaps output').textContent = formatMeasuredSecondsNoBreak(timeout);
    input.setAttribute('aria-valuetext', `${timeout / 1000} seconds, ${falsePositives} false positives`);
    $('#gaps .result').textContent =
      `${pluralize(falsePositives, 'false positive')} a day.${falsePositives > 1 ? '' : timeout > shortestTimeout ? ' Can you go lower?' : ' Right: that is the shortest.'}`;
    paint((width) => drawGaps(gaps, timeout, width));
    if (touched && timeout === shortestTimeout) reveal('gaps');
  };
  const set = (value: number): void => {
    touched = true;
    input.value = String(value);
    draw();
  };
  input.addEventListener('input', () => set(Number(input.value)));
  onDrag(stage, (x) => {
    set(timeoutAt(stage.clientWidth, x));
    return (to) => set(timeoutAt(stage.clientWidth, to));
  });
  draw();
});

near('tries', async () => {
  const stage = $('#tries .stage');
  let losses: Losses = 'alone';
  const paint = pictureIn(stage);
  let isOpen = false;
  const draw = (): void => {
    if (!isOpen) return;
    const { one: singleProbeFailures, three: tripleProbeFailures } = tries(losses);
    const formatPerThousand = (value: number): string =>
      value < 9.5 ? value.toFixed(1) : String(Math.round(value));
    $('#tries .result').textContent =
      `Out of a thousand checks of a live server, A gets ${formatPerThousand(singleProbeFailures)} wrong, and B ${formatPerThousand(tripleProbeFailures)}.`;
    paint((width) => drawTries(losses, width));
  };
  guess('tries', (isRight) => {
    isOpen = true;
    draw();
    $('#tries .result').prepend(
      `${isRight ? 'Right' : 'No'}: over a hundred, if messages get lost one at a time. `,
    );
  });
  choice<Losses>('tries', 'losses', losses, (value) => {
    losses = value;
    draw();
  });
  draw();
});

near('change', async () => {
  const stage = $('#change .stage');
  const input = $<HTMLInputElement>('#change input');
  let recording = await recordChange(Number(input.value));
  const paint = pictureIn(stage);
  let isOpen = false;
  const draw = (): void => {
    input.disabled = !isOpen;
    $('#change output').textContent = isOpen ? `${2 * Number(input.value)} ms` : '';
    if (isOpen) paint((width) => drawChange(recording, width));
  };
  guess('change', (isRight) => {
    isOpen = true;
    $('#change .result').textContent =
      `${isRight ? 'Right' : 'No'}: φ accrual. Now delay the heartbeats before the outage. Which timeouts grow?`;
    draw();
  });
  const measure = latest(async (isOld) => {
    const newRecording = await recordChange(Number(input.value));
    if (isOld()) return;
    recording = newRecording;
    draw();
  });
  input.addEventListener('input', measure);
  draw();
});
