//! An MQTT client with the keepalive of rumq-client, whose event loop reconnects for each new stream.
use std::sync::atomic::{AtomicBool, Ordering::SeqCst};
use std::time::Duration;
use std::{env, io, thread};

use rumq_client::{eventloop, publish, subscribe, MqttEventLoop, MqttOptions, Notification, QoS, Request};
use tokio::signal::unix::{signal, SignalKind};
use tokio::stream::StreamExt;
use tokio::sync::mpsc::{channel, Sender};
use tokio::time::delay_for;

static IS_UP: AtomicBool = AtomicBool::new(false);

#[tokio::main(basic_scheduler)]
async fn main() {
    let args: Vec<String> = env::args().collect();
    let interval = Duration::from_millis(args[3].parse().unwrap());
    let mut terminate = signal(SignalKind::terminate()).unwrap();

    // The time limit of the handshake is fixed at five seconds.
    let mut options = MqttOptions::new("client", &args[1], args[2].parse().unwrap());
    options.set_keep_alive(interval.as_secs() as u16);
    let (requests, queue) = channel(1000);

    let publisher = requests.clone();
    thread::spawn(move || forward_stdin(publisher));
    // Dropping the event loop closes its connection.
    tokio::select! {
        _ = stay_connected(requests, eventloop(options, queue)) => {}
        _ = terminate.recv() => {}
    }
}

async fn stay_connected(mut requests: Sender<Request>, mut events: MqttEventLoop) {
    loop {
        let mut reason = String::from("closed");
        let mut stream = events.stream();
        while let Some(notification) = stream.next().await {
            match notification {
                Notification::Connected => {
                    let _ = requests.try_send(subscribe("down", QoS::AtMostOnce).into());
                    IS_UP.store(true, SeqCst);
                    println!("connected");
                }
                Notification::StreamEnd(error) => reason = format!("{error:?}"),
                _ => {}
            }
        }
        IS_UP.store(false, SeqCst);
        println!("connection lost {reason}");
        delay_for(Duration::from_millis(200)).await;
    }
}

fn forward_stdin(mut requests: Sender<Request>) {
    for line in io::stdin().lines().map_while(Result::ok) {
        if IS_UP.load(SeqCst) {
            let _ = requests.try_send(publish("up", QoS::AtMostOnce, line).into());
        }
    }
}
