/** Connects the experiments of chapter 1 (heartbeats) to the controls of its page. */

import { formatSecondsOrMinutesInWords } from '../../../harness/base/util/format-time.ts';
import {
  average,
  DRIFT,
  drawDrift,
  drawNights,
  drawRequests,
  intervalPicture,
  NIGHTS,
  nights,
  recordInterval,
  SOON,
  sentInAnHour,
  WANTED,
} from './1-heartbeats.ts';
import { projectorOf } from './projector.ts';
import {
  $,
  formatMeasuredSecondsNoBreak,
  guess,
  latest,
  near,
  pictureIn,
  reveal,
  timeline,
} from './shared.ts';
import { beep } from './sound.ts';

near('requests', async () => {
  const input = $<HTMLInputElement>('#requests input');
  const result = $('#requests .result');
  const paint = pictureIn($('#requests .stage'));
  const projector = projectorOf('requests');
  const initialRate = Number(input.value);
  const draw = (count: number): void => {
    const perHour = Number(input.value);
    $('#requests output').textContent = String(perHour);
    paint((width) => drawRequests(perHour, width) + drawNights(perHour, Math.floor(count), width));
  };
  guess('requests', (isRight) => {
    input.value = String(initialRate);
    result.textContent = 'One night proves nothing. Here come a hundred typical ones.';
    const done = (): void => {
      if (Number(input.value) !== initialRate) return;
      result.textContent = `${isRight ? 'Right' : 'No'}: ${formatSecondsOrMinutesInWords(average(nights(initialRate)))} on average. How many requests does it take for ten seconds? Move the slider.`;
    };
    projector.play({ from: 1, until: NIGHTS, speed: NIGHTS / 4000, draw, done });
  });
  input.addEventListener('input', () => {
    projector.seek(NIGHTS);
    const perHour = Number(input.value);
    const waits = nights(perHour);
    const verdict =
      average(waits) > SOON
        ? 'That is more than ten seconds.'
        : average(nights(perHour - Number(input.step))) > SOON
          ? `That is it: a customer every ten seconds, all night. And ${waits.filter((wait) => wait > SOON).length} of the ${NIGHTS} nights still take longer.`
          : 'That is enough. Would fewer requests do?';
    result.textContent = `${perHour} requests an hour: ${formatSecondsOrMinutesInWords(average(waits))} on average. ${verdict}`;
  });
  paint((width) => drawRequests(initialRate, width, false));
});

near('interval', async () => {
  const stage = $('#interval .stage');
  const input = $<HTMLInputElement>('#interval input');
  const longestInterval = Number($('#interval').dataset['answer']);
  const paint = pictureIn(stage);
  let touched = false;
  const draw = latest(async (isOld) => {
    const interval = Number(input.value);
    const timelineData = intervalPicture(await recordInterval(interval), interval);
    if (isOld()) return;
    const crash = timelineData.down[0]!.from;
    const detectionTime =
      (timelineData.suspected.find(({ until }) => until > crash)?.from ?? Number.POSITIVE_INFINITY) - crash;
    $('#interval output').textContent = formatMeasuredSecondsNoBreak(interval);
    const messages = Math.round(3_600_000 / interval).toLocaleString('en');
    const verdict =
      detectionTime > WANTED
        ? 'Too late.'
        : interval < longestInterval
          ? 'Can you send less often?'
          : 'That is it.';
    $('#interval .result').textContent =
      `Detected after ${Number.isFinite(detectionTime) ? formatMeasuredSecondsNoBreak(detectionTime) : 'more than 15 s'}, with ${messages} messages an hour. ${verdict}`;
    input.setAttribute('aria-valuetext', `${interval / 1000} seconds`);
    paint((width) =>
      timeline({
        ...timelineData,
        width,
        label: `A heartbeat every ${interval / 1000} s, and a crash`,
      }),
    );
    if (touched && interval === longestInterval) reveal('interval');
  });
  input.addEventListener('input', () => {
    touched = true;
    draw();
  });
  draw();
});

near('drift', async () => {
  const input = $<HTMLInputElement>('#drift [type=range]');
  const sound = $<HTMLInputElement>('#drift [type=checkbox]');
  const paint = pictureIn($('#drift .stage'));
  const projector = projectorOf('drift');
  const play = (): void => {
    const work = Number(input.value);
    $('#drift output').textContent = `${work} ms: ${sentInAnHour(work).toLocaleString('en')} an hour`;
    const draw = (at: number, before: number): void => {
      const hasBeaten = (interval: number): boolean =>
        Math.floor(at / interval) > Math.floor(before / interval);
      if (sound.checked && hasBeaten(1000)) beep();
      if (sound.checked && hasBeaten(1000 + work)) beep(587);
      paint((width) => drawDrift(work, at, width));
    };
    projector.play({ ...DRIFT, speed: 1, draw });
  };
  guess('drift', (isRight) => {
    $('#drift .result').textContent =
      `${isRight ? 'Right' : 'No'}: ${sentInAnHour(40).toLocaleString('en')}. Both metronomes start together. Watch them drift apart, then give the sender more work.`;
    play();
  });
  input.addEventListener('input', play);
});
