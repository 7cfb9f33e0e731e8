"""A WebSocketApp with the pings and the reconnection of websocket-client."""

import contextlib
import logging
import signal
import sys
import threading

import websocket

host, port = sys.argv[1:3]
interval, timeout = (int(text) / 1000 for text in sys.argv[3:5])
# In 1.4.2, a ping between two attempts to connect ends the ping thread. With a delay shorter than the
# interval, the bug would show only at some phases of the pings.
reconnect_delay = 1.25 * interval
is_up = threading.Event()
is_stopping = threading.Event()


def report_up(_app):
    is_up.set()
    print("connected")


def report_down(reason):
    if is_up.is_set():
        is_up.clear()
        print("connection lost", reason)


class ReconnectLog(logging.Handler):
    """Only the first loss reaches a callback. The library logs every one."""

    def emit(self, record):
        message = record.getMessage()
        if message.endswith((" - reconnect", " - reconnecting")):
            report_down(message)


def forward_stdin():
    for line in open(0, closefd=False):
        if is_up.is_set():
            with contextlib.suppress(websocket.WebSocketException, OSError):
                app.send(line.strip())


def stay_connected():
    # Despite `reconnect`, this call returns when the server sends a close frame.
    while not is_stopping.wait(0.2):
        app.run_forever(ping_interval=interval, ping_timeout=timeout, reconnect=reconnect_delay)


log = logging.getLogger("websocket")
log.setLevel(logging.INFO)
log.addHandler(ReconnectLog())
websocket.setdefaulttimeout(interval + timeout)
app = websocket.WebSocketApp(
    f"ws://{host}:{port}",
    on_open=report_up,
    on_close=lambda *_: report_down("closed"),
)

signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTERM])
threading.Thread(target=forward_stdin, daemon=True).start()
threading.Thread(target=stay_connected).start()
signal.sigwait([signal.SIGTERM])
is_stopping.set()
app.close()
