// An MQTT client with the keepalive and the reconnection of paho.mqtt.golang.
package main

import (
	"bufio"
	"context"
	"fmt"
	"net"
	"os"
	"os/signal"
	"syscall"
	"time"

	mqtt "github.com/eclipse/paho.mqtt.golang"
)

const retryDelay = 200 * time.Millisecond

func main() {
	stopping, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	interval, timeout := milliseconds(os.Args[3]), milliseconds(os.Args[4])

	options := mqtt.NewClientOptions().
		AddBroker("tcp://" + net.JoinHostPort(os.Args[1], os.Args[2])).
		SetKeepAlive(interval).
		SetPingTimeout(timeout).
		SetConnectTimeout(interval + timeout).
		SetConnectRetry(true).
		SetConnectRetryInterval(retryDelay).
		SetMaxReconnectInterval(retryDelay)
	options.SetOnConnectHandler(func(client mqtt.Client) {
		fmt.Println("connected")
		client.Subscribe("down", 0, func(mqtt.Client, mqtt.Message) {})
	})
	options.SetConnectionLostHandler(func(_ mqtt.Client, err error) {
		fmt.Println("connection lost", err)
	})

	client := mqtt.NewClient(options)
	client.Connect()
	go forwardStdin(client)
	<-stopping.Done()
	client.Disconnect(250)
}

func forwardStdin(client mqtt.Client) {
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		if client.IsConnectionOpen() {
			client.Publish("up", 0, false, lines.Text())
		}
	}
}

func milliseconds(text string) time.Duration {
	duration, err := time.ParseDuration(text + "ms")
	if err != nil {
		panic(err)
	}
	return duration
}
