/** Connects the experiments of chapter 7 (debugging) to the controls of its page. */

import { pluralize } from '../../../harness/base/util/text.ts';
import {
  ALARM_QUIZ_CASES,
  ALARM_QUIZ_WINDOW,
  buildObservedServerHistories,
  countOnCallPages,
  drawAlarmQuizTimeline,
  drawWeekOfAlarms,
  serverNamesWithAlarms,
  simulateAlarmQuizCase,
  simulateWeekOfAlarms,
} from './7-debugging.ts';
import { createAnimationPlayer } from './projector.ts';
import { $, createResponsivePainter, initExperimentWhenVisible, revealExperimentAnswer } from './shared.ts';
import { playBeep } from './sound.ts';

const PLAYBACK_SPEED = 4;
/** How long the alarm bell icon takes to swing back and forth, in simulated time. */
const BELL_PERIOD_MS = 2000;

initExperimentWhenVisible('alarm', async () => {
  const next = $<HTMLButtonElement>('#alarm .onto');
  const buttons = [...document.querySelectorAll<HTMLButtonElement>('#alarm [data-cause]')];
  const bell = $('#alarm .bell');
  const result = $('#alarm .result');
  const sound = $<HTMLInputElement>('#alarm [type=checkbox]');
  const paint = createResponsivePainter($('#alarm .stage'));
  const player = createAnimationPlayer('alarm');
  const caseHistories = await Promise.all(
    ALARM_QUIZ_CASES.map(async (_, i) => buildObservedServerHistories(await simulateAlarmQuizCase(i))),
  );
  let index = 0;
  let correctCount = 0;
  let isDecided = false;

  /** Updates the alarm bell icon, which rings from the first suspicion until the reader picks a cause. */
  const ring = (at: number, before: number): void => {
    const names = serverNamesWithAlarms(caseHistories[index]!, at);
    const rings = names.length > 0 && !isDecided;
    const words =
      names.length === 0
        ? 'All is quiet.'
        : `${rings ? 'Alarm' : 'The alarm was'} for ${names.join(', ')}${rings ? '! What happened?' : '.'}`;
    if ($('span', bell).textContent !== words) $('span', bell).textContent = words;
    bell.classList.toggle('rings', rings);
    $('svg', bell).style.rotate = rings ? `${22 * Math.sin((2 * Math.PI * at) / BELL_PERIOD_MS)}deg` : '';
    if (rings && sound.checked && Math.floor(at / BELL_PERIOD_MS) > Math.floor(before / BELL_PERIOD_MS))
      playBeep(1175);
  };
  const draw = (at: number, before: number): void => {
    ring(at, before);
    paint((width) => drawAlarmQuizTimeline(caseHistories[index]!, at, width));
  };
  const clip = { ...ALARM_QUIZ_WINDOW, speed: PLAYBACK_SPEED, draw };
  const keepRinging = (): void =>
    player.play({
      from: ALARM_QUIZ_WINDOW.until,
      until: ALARM_QUIZ_WINDOW.until + BELL_PERIOD_MS,
      speed: PLAYBACK_SPEED,
      loops: true,
      draw: ring,
    });
  const show = (): void => {
    isDecided = false;
    for (const button of buttons) {
      button.removeAttribute('aria-disabled');
      button.className = '';
    }
    next.disabled = true;
    $('#alarm .count').textContent = `Alarm ${index + 1} of ${ALARM_QUIZ_CASES.length}`;
    result.textContent = '';
    player.play({ ...clip, done: keepRinging });
  };

  for (const button of buttons)
    button.addEventListener('click', () => {
      if (isDecided) return;
      isDecided = true;
      const { name, clue } = ALARM_QUIZ_CASES[index]!;
      const isRight = button.textContent === name;
      if (isRight) correctCount++;
      // Use aria-disabled, because a disabled button would lose its colour and the keyboard focus.
      for (const other of buttons) {
        other.setAttribute('aria-disabled', 'true');
        other.className = other.textContent === name ? 'main correct' : other === button ? 'mistaken' : '';
      }
      player.play(clip);
      player.seek(ALARM_QUIZ_WINDOW.until);
      result.textContent = `${isRight ? 'Yes.' : `No: ${name}.`} ${clue}`;
      const isLast = index === ALARM_QUIZ_CASES.length - 1;
      next.disabled = false;
      next.textContent = isLast ? 'Start again' : 'Next alarm';
      if (!isLast) return;
      result.textContent += ` You found ${correctCount} of ${ALARM_QUIZ_CASES.length} causes.`;
      revealExperimentAnswer('alarm');
    });
  next.addEventListener('click', () => {
    if (index === ALARM_QUIZ_CASES.length - 1) correctCount = 0;
    index = (index + 1) % ALARM_QUIZ_CASES.length;
    buttons[0]!.focus({ preventScroll: true });
    show();
  });
  show();
});

initExperimentWhenVisible('week', async () => {
  const stage = $('#week .stage');
  const input = $<HTMLInputElement>('#week input');
  const weekOfAlarms = await simulateWeekOfAlarms();
  const paint = createResponsivePainter(stage);
  const draw = (): void => {
    const threshold = Number(input.value);
    const { called, found } = countOnCallPages(weekOfAlarms, threshold);
    $('#week output').textContent = pluralize(threshold, 'alarm');
    const verdict =
      found < 2
        ? 'Too high: you sleep through a real incident.'
        : called > found
          ? 'Too low: you are woken for nothing.'
          : 'That works: each page has a reason.';
    $('#week .result').textContent =
      `You are paged ${pluralize(called, 'time')} this week, and catch ${found} of the 2 real incidents. ${verdict}`;
    paint((width) => drawWeekOfAlarms(weekOfAlarms, threshold, width));
    if (called === 2 && found === 2) revealExperimentAnswer('week');
  };
  input.addEventListener('input', draw);
  draw();
});
