import { scheduler } from 'node:timers/promises';
import { TraceWriter } from '../write.ts';
import type { ExportFormat } from './define.ts';

const fltrace: ExportFormat = {
  description: 'a copy of the trace, to share with other flatline users',
  ending: '.fltrace',
  async write({ about, run, trials }, path, stop) {
    const writer = new TraceWriter(path, about, run);
    try {
      for (const trial of trials) {
        await scheduler.yield();
        stop.throwIfAborted();
        writer.addTrial(trial);
      }
      writer.finish();
    } catch (error) {
      writer.discard();
      throw error;
    }
  },
};
export default fltrace;
