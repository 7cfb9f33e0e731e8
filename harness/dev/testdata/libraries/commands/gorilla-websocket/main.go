// A gorilla/websocket server or client. The application adds the heartbeat and the reconnection.
package main

import (
	"bufio"
	"context"
	"fmt"
	"net"
	"net/http"
	"os"
	"os/signal"
	"sync"
	"syscall"
	"time"

	"github.com/gorilla/websocket"
)

var (
	interval, timeout time.Duration
	// The keys are the open connections.
	connections sync.Map
)

func main() {
	stopping, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	address := net.JoinHostPort(os.Args[2], os.Args[3])
	interval, timeout = milliseconds(os.Args[4]), milliseconds(os.Args[5])

	go forwardStdin()
	if os.Args[1] == "server" {
		go serve(address)
	} else {
		go stayConnected(stopping, address)
	}
	<-stopping.Done()
	goodbye := websocket.FormatCloseMessage(websocket.CloseGoingAway, "")
	forEachConnection(func(connection *websocket.Conn) {
		connection.WriteControl(websocket.CloseMessage, goodbye, time.Now().Add(timeout))
		connection.Close()
	})
}

func serve(address string) {
	upgrader := websocket.Upgrader{HandshakeTimeout: interval + timeout}
	upgrade := func(response http.ResponseWriter, request *http.Request) {
		if connection, err := upgrader.Upgrade(response, request, nil); err == nil {
			watch(connection)
		}
	}
	server := http.Server{Addr: address, Handler: http.HandlerFunc(upgrade), ReadHeaderTimeout: interval + timeout}
	panic(server.ListenAndServe())
}

func stayConnected(stopping context.Context, address string) {
	dialer := websocket.Dialer{HandshakeTimeout: interval + timeout}
	for stopping.Err() == nil {
		if connection, _, err := dialer.DialContext(stopping, "ws://"+address, nil); err == nil {
			watch(connection)
		}
		time.Sleep(200 * time.Millisecond)
	}
}

// watch reads from a connection until it fails, or a pong is overdue.
func watch(connection *websocket.Conn) {
	defer connection.Close()
	connections.Store(connection, nil)
	defer connections.Delete(connection)
	fmt.Println("connected", connection.RemoteAddr())

	extendDeadline := func(string) error {
		return connection.SetReadDeadline(time.Now().Add(interval + timeout))
	}
	extendDeadline("")
	connection.SetPongHandler(extendDeadline)
	done := make(chan struct{})
	defer close(done)
	go sendPings(connection, done)

	for {
		if _, _, err := connection.ReadMessage(); err != nil {
			fmt.Println("connection lost", connection.RemoteAddr(), err)
			return
		}
	}
}

func sendPings(connection *websocket.Conn, done <-chan struct{}) {
	ticker := time.NewTicker(interval)
	defer ticker.Stop()
	for {
		select {
		case <-done:
			return
		case <-ticker.C:
			if connection.WriteControl(websocket.PingMessage, nil, time.Now().Add(timeout)) != nil {
				connection.Close()
			}
		}
	}
}

func forwardStdin() {
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		forEachConnection(func(connection *websocket.Conn) {
			connection.SetWriteDeadline(time.Now().Add(interval + timeout))
			if connection.WriteMessage(websocket.TextMessage, lines.Bytes()) != nil {
				connection.Close()
			}
		})
	}
}

func forEachConnection(action func(*websocket.Conn)) {
	connections.Range(func(key, _ any) bool {
		action(key.(*websocket.Conn))
		return true
	})
}

func milliseconds(text string) time.Duration {
	duration, err := time.ParseDuration(text + "ms")
	if err != nil {
		panic(err)
	}
	return duration
}
