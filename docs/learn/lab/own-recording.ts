/** A reader's own recording on the playground: what the three detectors would have thought of it. */

import {
  formatMeasuredSecondsNoBreak,
  formatMinutesOrHoursInWords,
} from '../../../harness/base/util/format-time.ts';
import { type DetectorName, KINDS, type Setting } from './detectors.ts';
import { opinionBlocks, type Row, rows, type Span } from './draw.ts';
import type { OwnRecording } from './recording.ts';
import { $, loadScript, pictureIn } from './ui.ts';

type Reader = typeof import('./recording.ts');

const own = $('#own');
const paint = pictureIn($('.stage', own));
const result = $('.result', own);
let open: { readonly reader: Reader; readonly recording: OwnRecording; readonly name: string } | undefined;

/** The playground has a heartbeat every second. On others, its times are as many intervals. */
function paramsFor({ detector, value }: Setting, interval: number): Record<string, unknown> {
  const { param } = KINDS[detector];
  return { [param]: detector === 'phi' ? value : `${(value * interval) / 1000}ms` };
}

/** Shows the recording with the setting of the playground, and the usual ones of the other detectors. */
export function showOwn(setting: Setting): void {
  if (!open) return;
  const { reader, recording, name } = open;
  const { fresh, silence, interval, link, senders } = recording;
  const settings = (Object.keys(KINDS) as DetectorName[]).map(
    (detector): Setting =>
      detector === setting.detector ? setting : { detector, value: KINDS[detector].usual },
  );
  const judged = settings.map((one) => ({
    one,
    ...reader.judgeRecording(recording, one.detector, paramsFor(one, interval)),
  }));
  const shown: Span = { from: silence.from - 15 * interval, until: silence.until + 15 * interval };
  const inPicture = ({ from, until }: Span): boolean => until > shown.from && from < shown.until;
  const length = fresh.at.at(-1)! - fresh.at[0]!;
  const many = senders > 1 ? `${link.from}, which had the longest gap of ${senders} senders` : link.from;
  result.textContent = `${name}: ${fresh.at.length.toLocaleString('en')} heartbeats in ${formatMinutesOrHoursInWords(length)} from ${many}. The picture shows the longest gap, ${formatMeasuredSecondsNoBreak(silence.until - silence.from)}.`;
  const lines: Row[] = [
    {
      name: link.from.slice(0, 12),
      dots: Array.from(fresh.at).filter((at) => at >= shown.from && at <= shown.until),
    },
    ...judged.map(({ one, alarms, noticed }) => ({
      name: KINDS[one.detector].title,
      strong: one.detector === setting.detector,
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

/** Opens recordings that are dropped on the page or chosen. */
export function openRecordings(current: () => Setting): void {
  const read = async (file: File): Promise<void> => {
    result.textContent = `Reading ${file.name} …`;
    try {
      const reader = (await loadScript('recording.js', 'flatlineRecording')) as Reader;
      const recording = reader.readRecording(file.name, new Uint8Array(await file.arrayBuffer()));
      open = { reader, recording, name: file.name };
      showOwn(current());
      own.scrollIntoView({ block: 'nearest' });
    } catch (error) {
      result.textContent = `${file.name} cannot be opened: ${error instanceof Error ? error.message : String(error)}`;
    }
  };
  const first = (files: FileList | null | undefined): void => {
    const [file] = files ?? [];
    if (file) void read(file);
  };
  $<HTMLInputElement>('input', own).addEventListener('change', ({ target }) =>
    first((target as HTMLInputElement).files),
  );
  document.addEventListener('dragover', (event) => event.preventDefault());
  document.addEventListener('drop', (event) => {
    event.preventDefault();
    first(event.dataTransfer?.files);
  });
}
