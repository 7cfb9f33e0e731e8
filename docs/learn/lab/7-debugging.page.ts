/** Connects the experiments of chapter 7 (debugging) to the controls of its page. */

import { pluralize } from '../../../harness/base/util/text.ts';
import {
  ALARM,
  ALARMS,
  accused,
  calls,
  drawAlarm,
  drawWeek,
  heardIn,
  recordAlarm,
  week,
} from './7-debugging.ts';
import { projectorOf } from './projector.ts';
import { $, near, pictureIn, reveal } from './shared.ts';
import { beep } from './sound.ts';

const PLAYBACK_SPEED = 4;
/** The period of the bell's swing, in simulated time. */
const BELL_PERIOD_MS = 2000;

near('alarm', async () => {
  const next = $<HTMLButtonElement>('#alarm .onto');
  const buttons = [...document.querySelectorAll<HTMLButtonElement>('#alarm [data-cause]')];
  const bell = $('#alarm .bell');
  const result = $('#alarm .result');
  const sound = $<HTMLInputElement>('#alarm [type=checkbox]');
  const paint = pictureIn($('#alarm .stage'));
  const projector = projectorOf('alarm');
  const nights = await Promise.all(ALARMS.map(async (_, i) => heardIn(await recordAlarm(i))));
  let index = 0;
  let correctCount = 0;
  let isDecided = false;

  /** Updates the alarm bell, which rings from the first alarm until the reader picks a cause. */
  const ring = (at: number, before: number): void => {
    const names = accused(nights[index]!, at);
    const rings = names.length > 0 && !isDecided;
    const words =
      names.length === 0
        ? 'All is quiet.'
        : `${rings ? 'Alarm' : 'The alarm was'} for ${names.join(', ')}${rings ? '! What happened?' : '.'}`;
    if ($('span', bell).textContent !== words) $('span', bell).textContent = words;
    bell.classList.toggle('rings', rings);
    $('svg', bell).style.rotate = rings ? `${22 * Math.sin((2 * Math.PI * at) / BELL_PERIOD_MS)}deg` : '';
    if (rings && sound.checked && Math.floor(at / BELL_PERIOD_MS) > Math.floor(before / BELL_PERIOD_MS))
      beep(1175);
  };
  const draw = (at: number, before: number): void => {
    ring(at, before);
    paint((width) => drawAlarm(nights[index]!, at, width));
  };
  const night = { ...ALARM, speed: PLAYBACK_SPEED, draw };
  const keepRinging = (): void =>
    projector.play({
      from: ALARM.until,
      until: ALARM.until + BELL_PERIOD_MS,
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
    $('#alarm .count').textContent = `Alarm ${index + 1} of ${ALARMS.length}`;
    result.textContent = '';
    projector.play({ ...night, done: keepRinging });
  };

  for (const button of buttons)
    button.addEventListener('click', () => {
      if (isDecided) return;
      isDecided = true;
      const { name, clue } = ALARMS[index]!;
      const isRight = button.textContent === name;
      if (isRight) correctCount++;
      // Use aria-disabled, because a disabled button would lose its colour and the keyboard focus.
      for (const other of buttons) {
        other.setAttribute('aria-disabled', 'true');
        other.className = other.textContent === name ? 'main correct' : other === button ? 'mistaken' : '';
      }
      projector.play(night);
      projector.seek(ALARM.until);
      result.textContent = `${isRight ? 'Yes.' : `No: ${name}.`} ${clue}`;
      const isLast = index === ALARMS.length - 1;
      next.disabled = false;
      next.textContent = isLast ? 'Start again' : 'Next alarm';
      if (!isLast) return;
      result.textContent += ` You found ${correctCount} of ${ALARMS.length} causes.`;
      reveal('alarm');
    });
  next.addEventListener('click', () => {
    if (index === ALARMS.length - 1) correctCount = 0;
    index = (index + 1) % ALARMS.length;
    buttons[0]!.focus({ preventScroll: true });
    show();
  });
  show();
});

near('week', async () => {
  const stage = $('#week .stage');
  const input = $<HTMLInputElement>('#week input');
  const weekOfAlarms = await week();
  const paint = pictureIn(stage);
  const draw = (): void => {
    const threshold = Number(input.value);
    const { called, found } = calls(weekOfAlarms, threshold);
    $('#week output').textContent = pluralize(threshold, 'alarm');
    const verdict =
      found < 2
        ? 'Too high: you sleep through a real incident.'
        : called > found
          ? 'Too low: you are woken for nothing.'
          : 'That works: each page has a reason.';
    $('#week .result').textContent =
      `You are paged ${pluralize(called, 'time')} this week, and catch ${found} of the 2 real incidents. ${verdict}`;
    paint((width) => drawWeek(weekOfAlarms, threshold, width));
    if (called === 2 && found === 2) reveal('week');
  };
  input.addEventListener('input', draw);
  draw();
});
