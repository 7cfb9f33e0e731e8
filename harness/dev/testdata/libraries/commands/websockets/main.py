"""A server or a client with the keepalive of websockets. The client uses the library's reconnection."""

import asyncio
import contextlib
import os
import signal
import sys
import threading

# The library reads its delays between attempts when it is imported.
for delay in ("INITIAL", "MIN", "MAX"):
    os.environ[f"WEBSOCKETS_BACKOFF_{delay}_DELAY"] = "0.2"

from websockets.asyncio.client import connect
from websockets.asyncio.server import broadcast, serve
from websockets.exceptions import ConnectionClosed

role, host, port = sys.argv[1:4]
interval, timeout = (int(text) / 1000 for text in sys.argv[4:6])
options = {
    "ping_interval": interval,
    "ping_timeout": timeout,
    "open_timeout": interval + timeout,
    "close_timeout": 1,
}
connections = set()


async def send(text):
    if role == "server":
        broadcast(connections, text)
        return
    for connection in list(connections):
        with contextlib.suppress(ConnectionClosed):
            await connection.send(text)


def forward_stdin(loop):
    for line in open(0, closefd=False):
        asyncio.run_coroutine_threadsafe(send(line.strip()), loop).result()


async def handle(connection):
    peer = "{}:{}".format(*connection.remote_address)
    connections.add(connection)
    print("connected", peer)
    try:
        async for _ in connection:
            pass
        print("connection lost", peer, "closed")
    except ConnectionClosed as error:
        print("connection lost", peer, error)
    finally:
        connections.remove(connection)


async def main():
    loop = asyncio.get_running_loop()
    loop.add_signal_handler(signal.SIGTERM, asyncio.current_task().cancel)
    threading.Thread(target=forward_stdin, args=[loop], daemon=True).start()
    if role == "server":
        async with serve(handle, host, int(port), **options) as server:
            await server.serve_forever()
    else:
        async for connection in connect(f"ws://{host}:{port}", proxy=None, **options):
            try:
                await handle(connection)
            finally:
                await connection.close()
            # The library waits only after an attempt that failed.
            await asyncio.sleep(0.2)


with contextlib.suppress(asyncio.CancelledError):
    asyncio.run(main())
