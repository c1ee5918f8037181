package ottla

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"sync/atomic"
	"testing"
	"time"
)

// Broker is a running broker or cluster. Several goroutines can use it.
type Broker struct {
	// BootstrapServers has the addresses, separated by commas.
	BootstrapServers string `json:"bootstrapServers"`
	// Addresses has host:port of each broker.
	Addresses []string `json:"addresses"`
	ClusterID string   `json:"clusterId"`
	// SchemaRegistryURL is set with [WithSchemaRegistry], or if the contents have schemas.
	SchemaRegistryURL string `json:"schemaRegistryUrl"`
	// ProxyURL is set with [WithProxy].
	ProxyURL string `json:"proxyUrl"`
	// Missing lists the APIs and versions of [WithRelease] that Ottla does not have.
	Missing []string `json:"missing"`
	// Security is set [WithSecurity].
	Security *Security `json:"-"`

	process  *process
	fork     string
	overlaps overlaps
	isClosed atomic.Bool
	// hasUncheckedReads says that this broker or a fork of it may have a read that CheckReads has not seen.
	hasUncheckedReads atomic.Bool
}

// apiVersion is that of the control API.
const apiVersion = 2

func connect(ctx context.Context, process *process, fork string) (*Broker, error) {
	broker := &Broker{process: process, fork: fork, Security: process.security}
	overview := struct {
		*Broker
		APIVersion  int  `json:"apiVersion"`
		HasWarnings bool `json:"hasWarnings"`
	}{Broker: broker}
	if err := broker.send(ctx, http.MethodGet, "", nil, &overview); err != nil {
		return nil, err
	}
	if overview.APIVersion != apiVersion {
		return nil, errors.New("ottla: " + process.origin + " is from another release than this package: install the same release of both")
	}
	if overview.HasWarnings {
		if _, err := broker.Warnings(ctx); err != nil {
			return nil, err
		}
	}
	return broker, nil
}

// Close stops the broker and its forks, and waits until they have ended. It can be called repeatedly. It returns the
// error of [Broker.CheckReads]. In tests without [Start] or [Broker.ReportTo] it panics with that error, which a
// deferred call would drop.
func (b *Broker) Close() error {
	mistake := b.checkAtEnd()
	if mistake != nil && testing.Testing() && b.process.reporters.Load() == 0 {
		defer panic(mistake)
	}
	if b.fork == "" {
		if err := b.process.stop(); err != nil {
			return errors.Join(mistake, err)
		}
	} else if !b.isClosed.Swap(true) && !b.process.hasEnded() {
		return errors.Join(mistake, b.call(context.Background(), "stop", object{}, nil))
	}
	return mistake
}

// checkAtEnd fails for a mistake, and for reads that the process cannot check any more.
func (b *Broker) checkAtEnd() error {
	hasRead := b.hasUncheckedReads.Swap(false)
	if b.isClosed.Load() || b.process.isStopped.Load() {
		return nil
	}
	var refusal *Error
	if !b.process.hasEnded() {
		ctx, cancel := context.WithTimeout(context.Background(), stopLimit)
		defer cancel()
		err := b.CheckReads(ctx)
		// A fork ends with the broker from which it was made.
		if err == nil || errors.As(err, &refusal) && refusal.Code != "failed" {
			return nil
		}
		if errors.Is(err, context.DeadlineExceeded) {
			// Each further call would wait too.
			b.process.kill()
		}
	}
	if refusal == nil {
		if !hasRead || b.process.isStopped.Load() {
			return nil
		}
		refusal = &Error{"failed", "the reads of the test are not checked, because the broker has died or hangs"}
	}
	b.process.mistake.Store(refusal)
	return refusal
}

// Log returns the last lines that the broker has printed.
func (b *Broker) Log() string { return b.process.output() }

// Warnings returns all that the broker has said about probable mistakes of the test, such as a misspelt config. They
// are also in the log of the test.
func (b *Broker) Warnings(ctx context.Context) ([]string, error) {
	err := b.call(ctx, "warnings", object{}, nil)
	b.process.mutex.Lock()
	defer b.process.mutex.Unlock()
	return slices.Clone(b.process.warnings), err
}

// Clear removes records, faults and recorded requests. Clients stay connected.
func (b *Broker) Clear(ctx context.Context) error {
	defer b.overlaps.noteClear(ctx)
	return b.call(ctx, "clear", object{}, nil)
}

// Reset closes the connections of clients, and returns to the state after the start.
func (b *Broker) Reset(ctx context.Context) error {
	defer b.overlaps.noteClear(ctx)
	return b.call(ctx, "reset", object{}, nil)
}

// Snapshot is a saved state of a broker.
type Snapshot struct {
	ID string `json:"snapshot"`
}

// Snapshot saves the current state for [Broker.Restore] and [Broker.ForkAt].
func (b *Broker) Snapshot(ctx context.Context) (snapshot Snapshot, err error) {
	err = b.call(ctx, "snapshot", object{}, &snapshot)
	return snapshot, err
}

// Restore closes the connections of clients, and returns to a snapshot.
func (b *Broker) Restore(ctx context.Context, snapshot Snapshot) error {
	defer b.overlaps.noteClear(ctx)
	return b.call(ctx, "restore", object{"snapshot": snapshot.ID}, nil)
}

// RemoveSnapshot frees the memory of a snapshot, which otherwise stays until the broker stops.
func (b *Broker) RemoveSnapshot(ctx context.Context, snapshot Snapshot) error {
	return b.call(ctx, "snapshot/remove", object{"snapshot": snapshot.ID}, nil)
}

// Fork starts another broker with the state of this one.
func (b *Broker) Fork(ctx context.Context) (*Broker, error) { return b.ForkAt(ctx, Snapshot{}) }

// ForkAt starts another broker with the state of a snapshot.
func (b *Broker) ForkAt(ctx context.Context, snapshot Snapshot) (*Broker, error) {
	var result struct {
		Broker string `json:"broker"`
	}
	if err := b.call(ctx, "fork", object{}.set("snapshot", snapshot.ID), &result); err != nil {
		return nil, err
	}
	b.hasUncheckedReads.Store(true)
	return connect(ctx, b.process, result.Broker)
}

// Topic is a topic to create. Zero values stand for the defaults of the broker.
type Topic struct {
	Name       string            `json:"name"`
	Partitions int               `json:"partitions,omitempty"`
	Config     map[string]string `json:"config,omitempty"`
}

// CreateTopics creates topics. They are ready for use when it returns.
func (b *Broker) CreateTopics(ctx context.Context, topics ...Topic) error {
	return b.call(ctx, "createTopics", object{"topics": append([]Topic{}, topics...)}, nil)
}

// Clock is the time of a broker.
type Clock struct {
	Now time.Time
	// Ahead is the sum of all advances.
	Ahead time.Duration
}

// AdvanceClock moves the time of the broker forward. Connected members of groups do not time out.
func (b *Broker) AdvanceClock(ctx context.Context, by time.Duration) (Clock, error) {
	return b.advance(ctx, by, false)
}

// AdvanceClockAndExpire also lets the connected members of these groups time out; without groups, those of all.
func (b *Broker) AdvanceClockAndExpire(ctx context.Context, by time.Duration, groups ...string) (Clock, error) {
	if len(groups) == 0 {
		return b.advance(ctx, by, true)
	}
	return b.advance(ctx, by, groups)
}

func (b *Broker) advance(ctx context.Context, by time.Duration, expire any) (Clock, error) {
	var result struct {
		Now   float64 `json:"now"`
		Ahead float64 `json:"ahead"`
	}
	if err := b.call(ctx, "clock/advance", object{"duration": milliseconds(by), "expire": expire}, &result); err != nil {
		return Clock{}, err
	}
	return Clock{time.UnixMilli(int64(result.Now)), time.Duration(result.Ahead) * time.Millisecond}, nil
}

// WaitForTopic waits until the topic exists.
func (b *Broker) WaitForTopic(ctx context.Context, topic string, options ...WaitOption) error {
	return b.call(ctx, "waitForTopic", object{"topic": topic}.with(options), nil)
}

// GroupMember is a member of a consumer group.
type GroupMember struct {
	MemberID string `json:"memberId"`
	ClientID string `json:"clientId"`
}

// WaitForGroup waits until the group is stable. It takes [Members].
func (b *Broker) WaitForGroup(ctx context.Context, group string, options ...WaitOption) ([]GroupMember, error) {
	var result struct {
		Members []GroupMember `json:"members"`
	}
	err := b.call(ctx, "waitForGroup", object{"group": group}.with(options), &result)
	return result.Members, err
}

// WaitForZeroLag waits until the group has read and committed everything. It takes [Topics].
func (b *Broker) WaitForZeroLag(ctx context.Context, group string, options ...WaitOption) error {
	return b.call(ctx, "waitForZeroLag", object{"group": group}.with(options), nil)
}

// WaitForTransaction waits until the last transaction of a producer has ended, by a commit or an abort.
func (b *Broker) WaitForTransaction(ctx context.Context, id string, options ...WaitOption) (committed bool, err error) {
	var result struct {
		Result string `json:"result"`
	}
	err = b.call(ctx, "waitForTransaction", object{"transactionalId": id}.with(options), &result)
	return result.Result == "committed", err
}

// RecordedRequest is a request of a client, with its answer. Numbers in Request and Answer are json.Number.
type RecordedRequest struct {
	At         time.Time `json:"at"`
	Connection int       `json:"connection"`
	ClientID   string    `json:"clientId"`
	API        string    `json:"api"`
	Version    int       `json:"version"`
	NodeID     int       `json:"nodeId"`
	Request    any       `json:"request"`
	Answer     any       `json:"answer"`
	TookMillis float64   `json:"took"`
}

// Requests returns this number of the last requests, oldest first; with 0, all that are recorded.
func (b *Broker) Requests(ctx context.Context, last int) ([]RecordedRequest, error) {
	var result struct {
		Requests []RecordedRequest `json:"requests"`
	}
	err := b.call(ctx, "requests", object{}.set("last", last), &result)
	return result.Requests, err
}

// ClearRequests removes the recorded requests, which [Broker.Reset] and [Broker.Restore] keep.
func (b *Broker) ClearRequests(ctx context.Context) error {
	return b.call(ctx, "clearRequests", object{}, nil)
}

type textResult struct {
	Text string `json:"text"`
}

// Transcript returns the last requests as text; with 0, the default number of them.
func (b *Broker) Transcript(ctx context.Context, last int) (string, error) {
	var result textResult
	err := b.call(ctx, "transcript", object{}.set("last", last), &result)
	return result.Text, err
}

// Explain returns one line for each state change of a group, with its reason.
func (b *Broker) Explain(ctx context.Context, group string) (string, error) {
	var result textResult
	err := b.call(ctx, "explain", object{"group": group}, &result)
	return result.Text, err
}
