// A correct server and client. Each end can ping, beat without an answer, watch, and send data.
import { WebSocket, WebSocketServer } from 'ws';

function runEnd(socket, { sends, interval, watches, limit, dataEvery, hasUnevenData }) {
  let deadline;
  let data;
  let count = 0;
  const giveUp = () => socket.terminate();
  const beat = () => {
    if (sends === 'frame') socket.ping();
    else socket.send(sends === 'beat' ? 'beat' : `ping ${++count}`);
    if (watches === 'answer') deadline ??= setTimeout(giveUp, limit);
  };
  const sendData = () => {
    socket.send(`the price is ${'9'.repeat(hasUnevenData ? 20 * Math.random() : 1)}`);
    data = setTimeout(sendData, dataEvery * (hasUnevenData ? 2 * Math.random() : 1));
  };
  const hear = (text) => {
    if (text.startsWith('ping')) socket.send(text.replace('ping', 'pong'));
    if (sends === 'idle-ping') beats.refresh();
    if (watches === 'anything' || (watches === 'beats' && /^(ping|beat|frame)/.test(text)))
      deadline.refresh();
    if (watches !== 'answer' || !text.startsWith('pong')) return;
    clearTimeout(deadline);
    deadline = undefined;
  };
  const beats = sends && setInterval(beat, interval);
  if (watches === 'anything' || watches === 'beats') deadline = setTimeout(giveUp, limit);
  if (dataEvery) data = setTimeout(sendData, dataEvery);
  socket.on('message', (message) => hear(String(message)));
  socket.on('ping', () => hear('frame')).on('pong', () => hear('pong'));
  socket.on('close', () => [beats, deadline, data].forEach(clearTimeout));
}

export function startServer(port, options) {
  new WebSocketServer({ port }).on('connection', (socket) => {
    socket.on('error', () => undefined);
    runEnd(socket, options);
  });
}

export function startClient(host, port, options) {
  const socket = new WebSocket(`ws://${host}:${port}`);
  socket.on('error', () => undefined).on('open', () => runEnd(socket, options));
  socket.on('close', () => setTimeout(startClient, 1000, host, port, options));
}
