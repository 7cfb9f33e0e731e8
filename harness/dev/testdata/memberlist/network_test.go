package experiment

import (
	"math/rand/v2"
	"net"
	"os"
	"time"

	"github.com/hashicorp/memberlist"
)

// Linux retransmits a SYN after a second, and data after 200 ms plus a round trip.
const (
	synTimeout            = time.Second
	minRetransmitTimeout  = 200 * time.Millisecond
	maxConnectionAge      = time.Minute
	queuedPacketsPerNode  = 4096
	queuedStreamsPerNode  = 64
	queuedChunksPerStream = 64
)

// network joins members in memory. Only the link between the peer and all others has faults.
type network struct {
	Experiment
	members map[string]*transport
	peer    string
	// The faults begin here, once the cluster has formed.
	begins time.Time
}

// faultEnd returns when the current outage or pause ends, which is now if there is none.
func (n *network) faultEnd(length milliseconds) time.Time {
	now := time.Now()
	if length == 0 || now.Before(n.begins) {
		return now
	}
	elapsed := now.Sub(n.begins) % n.Every.duration()
	return now.Add(max(0, length.duration()-elapsed))
}

func (n *network) isFaulty(from, to string) bool {
	return (from == n.peer || to == n.peer) && !time.Now().Before(n.begins)
}

func (n *network) delay(from, to string) time.Duration {
	if !n.isFaulty(from, to) {
		return 0
	}
	return n.RoundTrip.duration() / 2
}

func (n *network) isLost(from, to string) bool {
	return n.isFaulty(from, to) && (n.faultEnd(n.Outage).After(time.Now()) || rand.Float64() < n.Loss)
}

// awaitRunning blocks while a member is paused. Its timers go on, but it neither sends nor receives.
func (n *network) awaitRunning(member string) {
	if member == n.peer {
		time.Sleep(time.Until(n.faultEnd(n.Pause)))
	}
}

// transmit returns when a TCP segment has arrived, or false if it has not by the deadline.
func (n *network) transmit(from, to string, backoff time.Duration, deadline time.Time) bool {
	for ; n.isLost(from, to); backoff *= 2 {
		if time.Now().Add(backoff).After(deadline) {
			time.Sleep(time.Until(deadline))
			return false
		}
		time.Sleep(backoff)
	}
	time.Sleep(n.delay(from, to))
	return true
}

// relay carries one direction of a connection.
func (n *network) relay(from, to string, source, target net.Conn) {
	defer target.Close()
	data, buffer := make(chan []byte, queuedChunksPerStream), make([]byte, 4096)
	go func() {
		defer close(data)
		for {
			count, err := source.Read(buffer)
			if err != nil {
				return
			}
			data <- append([]byte(nil), buffer[:count]...)
		}
	}()
	for chunk := range data {
		n.awaitRunning(from)
		if !n.transmit(from, to, minRetransmitTimeout+2*n.delay(from, to), time.Now().Add(maxConnectionAge)) {
			break
		}
		n.awaitRunning(to)
		if _, err := target.Write(chunk); err != nil {
			break
		}
	}
}

type transport struct {
	network *network
	address *net.UDPAddr
	packets chan *memberlist.Packet
	streams chan net.Conn
}

func (t *transport) FinalAdvertiseAddr(string, int) (net.IP, int, error) {
	return t.address.IP, t.address.Port, nil
}

func (t *transport) WriteTo(packet []byte, to string) (time.Time, error) {
	from, n := t.address.String(), t.network
	n.awaitRunning(from)
	if n.isLost(from, to) {
		return time.Now(), nil
	}
	copied := append([]byte(nil), packet...)
	time.AfterFunc(n.delay(from, to), func() {
		n.awaitRunning(to)
		select {
		case n.members[to].packets <- &memberlist.Packet{Buf: copied, From: t.address, Timestamp: time.Now()}:
		default:
		}
	})
	return time.Now(), nil
}

func (t *transport) DialTimeout(to string, timeout time.Duration) (net.Conn, error) {
	from, n := t.address.String(), t.network
	deadline := time.Now().Add(timeout)
	n.awaitRunning(from)
	isOpen := n.transmit(from, to, synTimeout, deadline) && n.transmit(to, from, synTimeout, deadline)
	if !isOpen || time.Now().After(deadline) {
		return nil, os.ErrDeadlineExceeded
	}
	client, clientSide := net.Pipe()
	server, serverSide := net.Pipe()
	// A member that has shut down would leave its connections open.
	time.AfterFunc(maxConnectionAge, func() {
		clientSide.Close()
		serverSide.Close()
	})
	go n.relay(from, to, clientSide, serverSide)
	go n.relay(to, from, serverSide, clientSide)
	select {
	case n.members[to].streams <- server:
	default:
		server.Close()
	}
	return client, nil
}

func (t *transport) PacketCh() <-chan *memberlist.Packet { return t.packets }
func (t *transport) StreamCh() <-chan net.Conn           { return t.streams }
func (t *transport) Shutdown() error                     { return nil }
