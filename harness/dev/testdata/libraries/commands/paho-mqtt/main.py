"""A Paho MQTT client with the library's network thread and reconnection, for releases from 1.1 on."""

import signal
import sys
import threading
import time

import paho.mqtt.client as mqtt

host, port = sys.argv[1], int(sys.argv[2])
interval, timeout = (int(text) / 1000 for text in sys.argv[3:5])
is_up = threading.Event()


def on_connect(_client, _userdata, _flags, result, *_):
    if result == 0:
        is_up.set()
        print("connected")
        client.subscribe("down")


def on_disconnect(_client, _userdata, *details):
    is_up.clear()
    print("connection lost", *details)


def forward_stdin():
    for line in open(0, closefd=False):
        if is_up.is_set():
            client.publish("up", line.strip())


def connect():
    # The network thread of old releases ends if its first attempt fails.
    while True:
        try:
            return client.connect(host, port, int(interval))
        except OSError:
            time.sleep(0.2)


if hasattr(mqtt, "CallbackAPIVersion"):
    client = mqtt.Client(mqtt.CallbackAPIVersion.VERSION2)
    client.connect_timeout = interval + timeout
else:
    client = mqtt.Client()
# Without this setting, the delay is one second.
if hasattr(client, "reconnect_delay_set"):
    client.reconnect_delay_set(0.2, 0.2)
client.on_connect = on_connect
client.on_disconnect = on_disconnect

signal.signal(signal.SIGTERM, lambda *_: sys.exit())
threading.Thread(target=forward_stdin, daemon=True).start()
connect()
client.loop_start()
try:
    while True:
        time.sleep(0.1)
finally:
    client.disconnect()
    client.loop_stop()
