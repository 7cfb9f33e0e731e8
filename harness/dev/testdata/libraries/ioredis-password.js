// ioredis with a password, and without its ready check.
import * as plain from './ioredis.js';

const PASSWORD = 'test';

export const { settings, watchers } = plain;

export const server = { command: [...plain.server.command, '--requirepass', PASSWORD] };

export function client(context, settings) {
  plain.client(context, settings, { password: PASSWORD, enableReadyCheck: false });
}
