// An MQTT 5 client with the keepalive of paho.golang, and the reconnection of its package autopaho.
package main

import (
	"bufio"
	"context"
	"fmt"
	"net"
	"net/url"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/eclipse/paho.golang/autopaho"
	"github.com/eclipse/paho.golang/paho"
)

func main() {
	stopping, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	interval, timeout := milliseconds(os.Args[3]), milliseconds(os.Args[4])

	config := autopaho.ClientConfig{
		ServerUrls:       []*url.URL{{Scheme: "mqtt", Host: net.JoinHostPort(os.Args[1], os.Args[2])}},
		KeepAlive:        uint16(interval.Seconds()),
		ConnectTimeout:   interval + timeout,
		ReconnectBackoff: autopaho.NewConstantBackoff(200 * time.Millisecond),
	}
	config.OnConnectionUp = func(manager *autopaho.ConnectionManager, _ *paho.Connack) {
		fmt.Println("connected")
		go manager.Subscribe(stopping, &paho.Subscribe{Subscriptions: []paho.SubscribeOptions{{Topic: "down"}}})
	}
	config.OnClientError = func(err error) {
		fmt.Println("connection lost", err)
	}
	config.OnServerDisconnect = func(packet *paho.Disconnect) {
		fmt.Println("connection lost with reason code", packet.ReasonCode)
	}

	// The manager disconnects when its context ends.
	manager, err := autopaho.NewConnection(stopping, config)
	if err != nil {
		panic(err)
	}
	go forwardStdin(stopping, manager)
	<-manager.Done()
}

func forwardStdin(stopping context.Context, manager *autopaho.ConnectionManager) {
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		// Without a connection, this fails at once and drops the message.
		_, _ = manager.Publish(stopping, &paho.Publish{Topic: "up", Payload: []byte(lines.Text())})
	}
}

func milliseconds(text string) time.Duration {
	duration, err := time.ParseDuration(text + "ms")
	if err != nil {
		panic(err)
	}
	return duration
}
