/** The experiments of chapter 7. */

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

const SPEED = 4;
/** The bell swings once in so many milliseconds of the night. */
const SWING = 2000;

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
  let right = 0;
  let isDecided = false;

  /** From the first alarm until the reader has decided. */
  const ring = (at: number, before: number): void => {
    const names = accused(nights[index]!, at);
    const rings = names.length > 0 && !isDecided;
    const words =
      names.length === 0
        ? 'All is quiet.'
        : `${rings ? 'Alarm' : 'The alarm was'} for ${names.join(', ')}${rings ? '! What happened?' : '.'}`;
    if ($('span', bell).textContent !== words) $('span', bell).textContent = words;
    bell.classList.toggle('rings', rings);
    $('svg', bell).style.rotate = rings ? `${22 * Math.sin((2 * Math.PI * at) / SWING)}deg` : '';
    if (rings && sound.checked && Math.floor(at / SWING) > Math.floor(before / SWING)) beep(1175);
  };
  const draw = (at: number, before: number): void => {
    ring(at, before);
    paint((width) => drawAlarm(nights[index]!, at, width));
  };
  const night = { ...ALARM, speed: SPEED, draw };
  const keepRinging = (): void =>
    projector.play({ from: ALARM.until, until: ALARM.until + SWING, speed: SPEED, loops: true, draw: ring });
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
      if (isRight) right++;
      // a disabled button would lose its colour, and the focus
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
      result.textContent += ` You found ${right} of ${ALARMS.length} causes.`;
      reveal('alarm');
    });
  next.addEventListener('click', () => {
    if (index === ALARMS.length - 1) right = 0;
    index = (index + 1) % ALARMS.length;
    buttons[0]!.focus({ preventScroll: true });
    show();
  });
  show();
});

near('week', async () => {
  const stage = $('#week .stage');
  const input = $<HTMLInputElement>('#week input');
  const all = await week();
  const paint = pictureIn(stage);
  const draw = (): void => {
    const least = Number(input.value);
    const { called, found } = calls(all, least);
    $('#week output').textContent = pluralize(least, 'alarm');
    const verdict =
      found < 2
        ? 'Too high: you sleep through a real incident.'
        : called > found
          ? 'Too low: you are woken for nothing.'
          : 'That works: each page has a reason.';
    $('#week .result').textContent =
      `You are paged ${pluralize(called, 'time')} this week, and catch ${found} of the 2 real incidents. ${verdict}`;
    paint((width) => drawWeek(all, least, width));
    if (called === 2 && found === 2) reveal('week');
  };
  input.addEventListener('input', draw);
  draw();
});
