"""An aiohttp WebSocket client with a heartbeat. The library does not reconnect, so the application does."""

import asyncio
import contextlib
import signal
import sys
import threading

import aiohttp

host, port = sys.argv[1:3]
interval, timeout = (int(text) / 1000 for text in sys.argv[3:5])
current = None


async def send(text):
    if current is not None:
        with contextlib.suppress(aiohttp.ClientError, OSError):
            await current.send_str(text)


def forward_stdin(loop):
    for line in open(0, closefd=False):
        asyncio.run_coroutine_threadsafe(send(line.strip()), loop).result()


async def run_connection(session):
    global current
    connecting = session.ws_connect(f"ws://{host}:{port}", heartbeat=interval)
    socket = await asyncio.wait_for(connecting, interval + timeout)
    current = socket
    print("connected")
    try:
        async for message in socket:
            if message.type == aiohttp.WSMsgType.ERROR:
                break
    finally:
        current = None
        print("connection lost", repr(socket.exception() or socket.close_code))
        await socket.close()


async def main():
    loop = asyncio.get_running_loop()
    loop.add_signal_handler(signal.SIGTERM, asyncio.current_task().cancel)
    threading.Thread(target=forward_stdin, args=[loop], daemon=True).start()
    async with aiohttp.ClientSession() as session:
        while True:
            with contextlib.suppress(aiohttp.ClientError, OSError, asyncio.TimeoutError):
                await run_connection(session)
            await asyncio.sleep(0.2)


with contextlib.suppress(asyncio.CancelledError):
    asyncio.run(main())
