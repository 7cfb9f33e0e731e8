// Package experiment runs the real memberlist library in virtual time. It is a test because testing/synctest, which
// supplies that time, works only in tests. It reads a list of experiments from $EXPERIMENTS, and writes a list of
// outcomes to the file $OUTCOMES.
package experiment

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net"
	"os"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/memberlist"
)

type milliseconds float64

func (ms milliseconds) duration() time.Duration {
	return time.Duration(float64(ms) * float64(time.Millisecond))
}

// Experiment describes a cluster, and the faults between one of its members and all others.
type Experiment struct {
	Preset                                      string
	Nodes, SuspicionMult                        int
	ProbeInterval, ProbeTimeout, GossipInterval milliseconds
	// An outage or a pause begins at each multiple of Every.
	RoundTrip, Outage, Pause, Every, Duration milliseconds
	Loss                                      float64
}

// Outcome counts what the other members concluded about the faulty one, which never crashes.
type Outcome struct {
	FailedProbes int64 `json:"failedProbes"`
	// The times that a suspicion expired, and the member was declared dead.
	FalsePositives int64 `json:"falsePositives"`
}

const peerName = "node-0"

// logCounter counts the lines about the peer. memberlist reports suspicions only in its log.
type logCounter struct{ failedProbes, falsePositives atomic.Int64 }

func (c *logCounter) Write(line []byte) (int, error) {
	if bytes.Contains(line, []byte("Suspect "+peerName+" has failed")) {
		c.failedProbes.Add(1)
	}
	if bytes.Contains(line, []byte("Marking "+peerName+" as failed")) {
		c.falsePositives.Add(1)
	}
	return len(line), nil
}

var presets = map[string]func() *memberlist.Config{
	"lan":   memberlist.DefaultLANConfig,
	"wan":   memberlist.DefaultWANConfig,
	"local": memberlist.DefaultLocalConfig,
}

func (e Experiment) run(t *testing.T) Outcome {
	forming := 20 * e.ProbeInterval.duration()
	n := &network{Experiment: e, members: map[string]*transport{}, begins: time.Now().Add(forming)}
	var transports []*transport
	for i := range e.Nodes {
		member := &transport{
			network: n,
			address: &net.UDPAddr{IP: net.IPv4(192, 0, 2, byte(i+1)), Port: 7946},
			packets: make(chan *memberlist.Packet, queuedPacketsPerNode),
			streams: make(chan net.Conn, queuedStreamsPerNode),
		}
		n.members[member.address.String()] = member
		transports = append(transports, member)
	}
	n.peer = transports[0].address.String()

	var log logCounter
	var members []*memberlist.Memberlist
	for i, own := range transports {
		config := presets[e.Preset]()
		config.Name = fmt.Sprintf("node-%d", i)
		config.Transport = own
		config.LogOutput = &log
		config.SuspicionMult = e.SuspicionMult
		config.ProbeInterval = e.ProbeInterval.duration()
		config.ProbeTimeout = e.ProbeTimeout.duration()
		if e.GossipInterval > 0 {
			config.GossipInterval = e.GossipInterval.duration()
		}
		member, err := memberlist.Create(config)
		if err != nil {
			t.Fatal(err)
		}
		members = append(members, member)
	}
	// Each member joins twice, so that it also learns of those that joined after it.
	for range 2 {
		for _, member := range members[1:] {
			if _, err := member.Join([]string{n.peer}); err != nil {
				t.Fatal(err)
			}
			synctest.Wait()
		}
	}
	for _, member := range members {
		if member.NumMembers() != e.Nodes {
			t.Fatalf("a member knows %d of %d nodes", member.NumMembers(), e.Nodes)
		}
	}

	time.Sleep(forming + e.Duration.duration())
	outcome := Outcome{log.failedProbes.Load(), log.falsePositives.Load()}
	for _, member := range members {
		member.Shutdown()
	}
	// The bubble may end only when every timer and connection has.
	time.Sleep(time.Hour)
	return outcome
}

func TestExperiments(t *testing.T) {
	var experiments []Experiment
	if err := json.Unmarshal([]byte(os.Getenv("EXPERIMENTS")), &experiments); err != nil {
		t.Fatal(err)
	}
	outcomes := make([]Outcome, len(experiments))
	for i, experiment := range experiments {
		synctest.Test(t, func(t *testing.T) { outcomes[i] = experiment.run(t) })
	}
	text, _ := json.Marshal(outcomes)
	if err := os.WriteFile(os.Getenv("OUTCOMES"), text, 0o644); err != nil {
		t.Fatal(err)
	}
}
