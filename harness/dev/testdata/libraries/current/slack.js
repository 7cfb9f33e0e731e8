// The Socket Mode client of Slack with its defaults. It pings three times per timeout.
import { SocketModeClient } from '@slack/socket-mode';

export { server, settings, watchers } from '../slack.js';

/** Without a limit, the client waits for minutes for the HTTP request that precedes each connection. */
const REQUEST_TIMEOUT_MS = 10_000;

export function client({ host, port, up, down }, { timeout }) {
  const slack = new SocketModeClient({
    appToken: 'stub',
    clientPingTimeout: timeout,
    clientOptions: { slackApiUrl: `http://${host}:${port}/`, timeout: REQUEST_TIMEOUT_MS },
  });
  slack.on('connected', () => up(slack));
  slack.on('close', () => down(slack, 'close'));
  slack.start().catch(() => {});
  return () => slack.disconnect();
}
