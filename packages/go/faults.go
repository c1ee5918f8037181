package ottla

import (
	"context"
	"errors"
	"time"
)

// FaultRule selects requests and changes them. Fields with the zero value are not set.
type FaultRule struct {
	// APIs has Kafka's names, such as "Produce".
	APIs            []string
	Version         *int
	ClientID        string
	Topic           string
	Partition       *int
	Group           string
	TransactionalID string
	NodeID          *int
	// Call changes only the n-th matching request, from 1.
	Call int
	// Times changes at most this many requests.
	Times int
	// Probability is the share of matching requests to change. The same Seed selects the same requests.
	Probability float64
	Seed        int

	// Error responds with this error of Kafka, such as "NOT_LEADER_OR_FOLLOWER".
	Error string
	// Handled lets the broker handle the request before it responds with Error, so that a write is stored.
	Handled bool
	Delay   time.Duration
	// Close closes the connection "before" or "after" the request is handled.
	Close string
	// Truncate sends only this many bytes of the response.
	Truncate *int
	// Answer has the fields of the response. NoAnswer never responds.
	Answer   map[string]any
	NoAnswer bool
	// Throttle asks the client to pause.
	Throttle time.Duration
	// MaxBytes limits a Fetch response. Its first batch is always whole.
	MaxBytes int
	// Corrupt gives the first batch of a Fetch or ShareFetch response a wrong checksum.
	Corrupt bool
	// Event happens before the request is handled: "leaderMoves", "coordinatorMoves" or "memberExpires".
	Event string
	// Disk makes "read", "write" or "sync" fail.
	Disk string
	// RemoteStorage makes the remote storage in memory "unreachable", "denied", "full", "slow", "absent" or "damaged".
	RemoteStorage string
}

// Fault is an active [FaultRule].
type Fault struct {
	broker *Broker
	id     string
}

// AddFault makes requests fail. The first rule that matches applies.
func (b *Broker) AddFault(ctx context.Context, rule FaultRule) (*Fault, error) {
	parameters := object{}.
		set("api", rule.APIs).set("version", rule.Version).set("clientId", rule.ClientID).
		set("topic", rule.Topic).set("partition", rule.Partition).set("group", rule.Group).
		set("transactionalId", rule.TransactionalID).set("nodeId", rule.NodeID).
		set("call", rule.Call).set("times", rule.Times).set("probability", rule.Probability).set("seed", rule.Seed).
		set("error", rule.Error).set("delay", rule.Delay).set("close", rule.Close).set("truncate", rule.Truncate).
		set("answer", rule.Answer).set("throttle", rule.Throttle).set("disk", rule.Disk).
		set("handled", rule.Handled).set("corrupt", rule.Corrupt).
		set("maxBytes", rule.MaxBytes).set("event", rule.Event).set("remoteStorage", rule.RemoteStorage)
	if rule.NoAnswer && rule.Answer != nil {
		return nil, errors.New("ottla: a fault has Answer or NoAnswer, not both")
	} else if rule.NoAnswer {
		parameters["answer"] = false
	}
	var result struct {
		Fault string `json:"fault"`
	}
	if err := b.call(ctx, "addFault", parameters, &result); err != nil {
		return nil, err
	}
	return &Fault{b, result.Fault}, nil
}

// ClearFaults removes all faults.
func (b *Broker) ClearFaults(ctx context.Context) error {
	return b.call(ctx, "clearFaults", object{}, nil)
}

// Wait waits until the rule has changed a request, or [Count] of them. It returns how many it has changed.
func (f *Fault) Wait(ctx context.Context, options ...WaitOption) (int, error) {
	var result struct {
		Count int `json:"count"`
	}
	err := f.broker.call(ctx, "fault/wait", object{"fault": f.id}.with(options), &result)
	return result.Count, err
}

// Remove ends the fault.
func (f *Fault) Remove(ctx context.Context) error {
	return f.broker.call(ctx, "fault/remove", object{"fault": f.id}, nil)
}
