/** Lets the reader open a trace file in the playground, and shows how the three detectors behave on it. */

import {
  formatMeasuredSecondsNoBreak,
  formatMinutesOrHoursInWords,
} from '../../../harness/base/util/format-time.ts';
import { type DetectorName, KINDS, type Setting } from './detectors.ts';
import { opinionBlocks, type Row, rows, type Span } from './draw.ts';
import type { OwnRecording } from './recording.ts';
import { $, loadScript, pictureIn } from './ui.ts';

type Reader = typeof import('./recording.ts');

const section = $('#own');
const paint = pictureIn($('.stage', section));
const result = $('.result', section);
let openTrace:
  | { readonly reader: Reader; readonly recording: OwnRecording; readonly name: string }
  | undefined;

/**
 * Returns the detector's parameters for a trace. The playground assumes an interval of 1 s, so durations are
 * scaled to the trace's interval.
 */
function scaleParams({ detector, value }: Setting, interval: number): Record<string, unknown> {
  const { param } = KINDS[detector];
  return { [param]: detector === 'phi' ? value : `${(value * interval) / 1000}ms` };
}

/**
 * Draws the open trace, if any. The selected detector uses the playground's value, and the other two use
 * their defaults.
 */
export function showOwn(selected: Setting): void {
  if (!openTrace) return;
  const { reader, recording, name } = openTrace;
  const { fresh, silence, interval, link, senders } = recording;
  const configurations = (Object.keys(KINDS) as DetectorName[]).map(
    (detector): Setting =>
      detector === selected.detector ? selected : { detector, value: KINDS[detector].usual },
  );
  const judged = configurations.map((configuration) => ({
    one: configuration,
    ...reader.judgeRecording(recording, configuration.detector, scaleParams(configuration, interval)),
  }));
  const shown: Span = { from: silence.from - 15 * interval, until: silence.until + 15 * interval };
  const inPicture = ({ from, until }: Span): boolean => until > shown.from && from < shown.until;
  const length = fresh.at.at(-1)! - fresh.at[0]!;
  const senderText =
    senders > 1 ? `${link.from}, which had the longest gap of ${senders} senders` : link.from;
  result.textContent = `${name}: ${fresh.at.length.toLocaleString('en')} heartbeats in ${formatMinutesOrHoursInWords(length)} from ${senderText}. The picture shows the longest gap, ${formatMeasuredSecondsNoBreak(silence.until - silence.from)}.`;
  const lines: Row[] = [
    {
      name: link.from.slice(0, 12),
      dots: Array.from(fresh.at).filter((at) => at >= shown.from && at <= shown.until),
    },
    ...judged.map(({ one: configuration, alarms, noticed }) => ({
      name: KINDS[configuration.detector].title,
      strong: configuration.detector === selected.detector,
      blocks: opinionBlocks(alarms.filter(inPicture), [], shown.until),
      note: `${alarms.length.toLocaleString('en')} false, ${formatMeasuredSecondsNoBreak(noticed)}`,
    })),
  ];
  paint((width) =>
    rows(lines, {
      ...shown,
      width,
      label: 'The longest gap in the trace, and which detectors suspected the sender',
    }),
  );
}

/** Opens a trace file when the reader drops it on the page or selects it in the file input. */
export function openRecordings(current: () => Setting): void {
  const read = async (file: File): Promise<void> => {
    result.textContent = `Reading ${file.name} …`;
    try {
      const reader = (await loadScript('recording.js', 'flatlineRecording')) as Reader;
      const recording = reader.readRecording(file.name, new Uint8Array(await file.arrayBuffer()));
      openTrace = { reader, recording, name: file.name };
      showOwn(current());
      section.scrollIntoView({ block: 'nearest' });
    } catch (error) {
      result.textContent = `${file.name} cannot be opened: ${error instanceof Error ? error.message : String(error)}`;
    }
  };
  const readFirstFile = (files: FileList | null | undefined): void => {
    const [file] = files ?? [];
    if (file) void read(file);
  };
  $<HTMLInputElement>('input', section).addEventListener('change', ({ target }) =>
    readFirstFile((target as HTMLInputElement).files),
  );
  document.addEventListener('dragover', (event) => event.preventDefault());
  document.addEventListener('drop', (event) => {
    event.preventDefault();
    readFirstFile(event.dataTransfer?.files);
  });
}
