package main

import (
	"bufio"
	"fmt"
	"math/rand"
	"net"
	"os"
	"time"
)

func watch(connection net.Conn, interval, timeout time.Duration, lines <-chan string) error {
	defer connection.Close()
	lost := make(chan error, 1)
	go func() {
		buffer := make([]byte, 65536)
		for isFirst := true; ; isFirst = false {
			connection.SetDeadline(time.Now().Add(interval + timeout))
			if _, err := connection.Read(buffer); err != nil {
				lost <- err
				return
			}
			if isFirst {
				fmt.Println("connected")
			}
		}
	}()
	heartbeats := time.NewTicker(interval)
	defer heartbeats.Stop()
	for line := "heartbeat"; ; {
		fmt.Fprintln(connection, line)
		select {
		case err := <-lost:
			return err
		case line = <-lines:
		case <-heartbeats.C:
			line = "heartbeat"
		}
	}
}

func main() {
	interval, _ := time.ParseDuration(os.Args[2])
	timeout, _ := time.ParseDuration(os.Args[3])
	lines := make(chan string)
	go func() {
		for input := bufio.NewScanner(os.Stdin); input.Scan(); {
			lines <- input.Text()
		}
	}()
	for {
		if connection, err := net.DialTimeout("tcp", os.Args[1], timeout); err == nil {
			fmt.Println("connection lost:", watch(connection, interval, timeout, lines))
		}
		time.Sleep(time.Duration(100+rand.Intn(200)) * time.Millisecond)
	}
}
