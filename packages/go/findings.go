package ottla

import (
	"context"
	"testing"
	"time"
)

// Finding is a behaviour of a client that would hurt in production. docs/testing/findings.md explains each kind.
type Finding struct {
	Kind string `json:"kind"`
	// Severity is "error" or "warning".
	Severity string `json:"severity"`
	Message  string `json:"message"`
	Fix      string `json:"fix"`
	Count    int    `json:"count"`
	// Client is empty for the kind "incomplete".
	Client   FindingClient   `json:"client"`
	Evidence FindingEvidence `json:"evidence"`
}

// FindingClient has an empty Library if the client does not tell it.
type FindingClient struct {
	ID      string `json:"id"`
	Library string `json:"library"`
}

// FindingEvidence has the parts that apply to a finding.
type FindingEvidence struct {
	Topic           string `json:"topic"`
	Group           string `json:"group"`
	TransactionalID string `json:"transactionalId"`
	// Kind is set for the kind "incomplete": findings of this kind may be missing.
	Kind     string           `json:"kind"`
	Offsets  []ProducedRecord `json:"offsets"`
	Requests []FindingRequest `json:"requests"`
}

// FindingRequest identifies a request in the list of [Broker.Requests].
type FindingRequest struct {
	At         time.Time `json:"at"`
	API        string    `json:"api"`
	Version    int       `json:"version"`
	NodeID     int       `json:"nodeId"`
	Connection int       `json:"connection"`
}

type findingsResult struct {
	Findings []Finding `json:"findings"`
	Text     string    `json:"text"`
}

func (b *Broker) findings(ctx context.Context, allow []string) (findingsResult, error) {
	var result findingsResult
	err := b.call(ctx, "findings", object{}.set("allow", allow), &result)
	return result, err
}

// Findings returns what clients have done that would hurt in production, except for the allowed kinds.
func (b *Broker) Findings(ctx context.Context, allow ...string) ([]Finding, error) {
	result, err := b.findings(ctx, allow)
	return result.Findings, err
}

// AssertNoFindings fails the test if there are findings other than the allowed kinds. It also works in a Cleanup.
func (b *Broker) AssertNoFindings(t testing.TB, allow ...string) {
	t.Helper()
	result, err := b.findings(t.Context(), allow)
	if err != nil {
		t.Error(err)
	} else if len(result.Findings) > 0 {
		t.Error("ottla: " + result.Text)
	}
}
