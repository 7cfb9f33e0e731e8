//! An MQTT client with the keepalive of rumqttc, whose event loop reconnects when it is polled after an error.
use std::sync::atomic::{AtomicBool, Ordering::SeqCst};
use std::time::Duration;
use std::{env, io, thread};

use rumqttc::{AsyncClient, Event, EventLoop, MqttOptions, Outgoing, Packet, QoS};
use tokio::signal::unix::{signal, SignalKind};
use tokio::time::{sleep, timeout};

static IS_UP: AtomicBool = AtomicBool::new(false);

#[tokio::main(flavor = "current_thread")]
async fn main() {
    let args: Vec<String> = env::args().collect();
    let interval = Duration::from_millis(args[3].parse().unwrap());
    let lateness = Duration::from_millis(args[4].parse().unwrap());
    let mut terminate = signal(SignalKind::terminate()).unwrap();

    let mut options = MqttOptions::new("client", &args[1], args[2].parse().unwrap());
    options.set_keep_alive(interval);
    let (client, mut events) = AsyncClient::new(options, 1000);
    events
        .network_options
        .set_connection_timeout((interval + lateness).as_secs());

    let publisher = client.clone();
    thread::spawn(move || forward_stdin(publisher));
    let polling = tokio::spawn(stay_connected(client.clone(), events));

    terminate.recv().await;
    if IS_UP.load(SeqCst) && client.try_disconnect().is_ok() {
        let _ = timeout(lateness, polling).await;
    }
}

async fn stay_connected(client: AsyncClient, mut events: EventLoop) {
    loop {
        match events.poll().await {
            Ok(Event::Incoming(Packet::ConnAck(_))) => {
                let _ = client.try_subscribe("down", QoS::AtMostOnce);
                IS_UP.store(true, SeqCst);
                println!("connected");
            }
            Ok(Event::Outgoing(Outgoing::Disconnect)) => return,
            Ok(_) => {}
            Err(error) => {
                IS_UP.store(false, SeqCst);
                println!("connection lost {error}");
                sleep(Duration::from_millis(200)).await;
            }
        }
    }
}

fn forward_stdin(client: AsyncClient) {
    for line in io::stdin().lines().map_while(Result::ok) {
        if IS_UP.load(SeqCst) {
            let _ = client.try_publish("up", QoS::AtMostOnce, false, line);
        }
    }
}
