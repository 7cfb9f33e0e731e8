// A page that reconnects, but has neither a heartbeat nor a timeout.
export const environment = 'browser';

export function client() {
  const socket = new WebSocket('ws://localhost/feed');
  socket.onclose = () => setTimeout(client, 1000);
}
