/** Connects the experiments of chapter 4 (timeouts) to the controls of its page. */

import { pluralize } from '../../../harness/base/util/text.ts';
import {
  countGapsLongerThan,
  drawDailyGapHistogram,
  drawProbeRetryTimeline,
  drawTimeoutsOverTime,
  histogramPositionToTimeout,
  simulateChangingNetwork,
  simulateDayOfGaps,
  simulateProbeRetries,
} from './4-timeouts.ts';
import {
  $,
  createLatestOnlyTask,
  createResponsivePainter,
  formatMeasuredSecondsNoBreak,
  initExperimentWhenVisible,
  onPointerDrag,
  type PacketLossMode,
  revealExperimentAnswer,
  setUpQuizQuestion,
  setUpRadioButtons,
} from './shared.ts';

initExperimentWhenVisible('gaps', async () => {
  const stage = $('#gaps .stage');
  const input = $<HTMLInputElement>('#gaps input');
  const shortestTimeout = Number($('#gaps').dataset['answer']);
  const gaps = await simulateDayOfGaps();
  const paint = createResponsivePainter(stage);
  let touched = false;
  const draw = (): void => {
    const timeout = Number(input.value);
    const falsePositives = countGapsLongerThan(gaps, timeout);
    $('#gaps output').textContent = formatMeasuredSecondsNoBreak(timeout);
    input.setAttribute('aria-valuetext', `${timeout / 1000} seconds, ${falsePositives} false positives`);
    $('#gaps .result').textContent =
      `${pluralize(falsePositives, 'false positive')} a day.${falsePositives > 1 ? '' : timeout > shortestTimeout ? ' Can you go lower?' : ' Right: that is the shortest.'}`;
    paint((width) => drawDailyGapHistogram(gaps, timeout, width));
    if (touched && timeout === shortestTimeout) revealExperimentAnswer('gaps');
  };
  const set = (value: number): void => {
    touched = true;
    input.value = String(value);
    draw();
  };
  input.addEventListener('input', () => set(Number(input.value)));
  onPointerDrag(stage, (x) => {
    set(histogramPositionToTimeout(stage.clientWidth, x));
    return (to) => set(histogramPositionToTimeout(stage.clientWidth, to));
  });
  draw();
});

initExperimentWhenVisible('tries', async () => {
  const stage = $('#tries .stage');
  let losses: PacketLossMode = 'alone';
  const paint = createResponsivePainter(stage);
  let isOpen = false;
  const draw = (): void => {
    if (!isOpen) return;
    const { one: singleProbeFailures, three: tripleProbeFailures } = simulateProbeRetries(losses);
    const formatPerThousand = (value: number): string =>
      value < 9.5 ? value.toFixed(1) : String(Math.round(value));
    $('#tries .result').textContent =
      `Out of a thousand checks of a live server, A gets ${formatPerThousand(singleProbeFailures)} wrong, and B ${formatPerThousand(tripleProbeFailures)}.`;
    paint((width) => drawProbeRetryTimeline(losses, width));
  };
  setUpQuizQuestion('tries', (isRight) => {
    isOpen = true;
    draw();
    $('#tries .result').prepend(
      `${isRight ? 'Right' : 'No'}: over a hundred, if messages get lost one at a time. `,
    );
  });
  setUpRadioButtons<PacketLossMode>('tries', 'losses', losses, (value) => {
    losses = value;
    draw();
  });
  draw();
});

initExperimentWhenVisible('change', async () => {
  const stage = $('#change .stage');
  const input = $<HTMLInputElement>('#change input');
  let labTrial = await simulateChangingNetwork(Number(input.value));
  const paint = createResponsivePainter(stage);
  let isOpen = false;
  const draw = (): void => {
    input.disabled = !isOpen;
    $('#change output').textContent = isOpen ? `${2 * Number(input.value)} ms` : '';
    if (isOpen) paint((width) => drawTimeoutsOverTime(labTrial, width));
  };
  setUpQuizQuestion('change', (isRight) => {
    isOpen = true;
    $('#change .result').textContent =
      `${isRight ? 'Right' : 'No'}: φ accrual. Now delay the heartbeats before the outage. Which timeouts grow?`;
    draw();
  });
  const measure = createLatestOnlyTask(async (isOld) => {
    const newTrial = await simulateChangingNetwork(Number(input.value));
    if (isOld()) return;
    labTrial = newTrial;
    draw();
  });
  input.addEventListener('input', measure);
  draw();
});
