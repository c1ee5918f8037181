package ottla_test

import (
	"encoding/binary"
	"io"
	"net"
	"testing"
	"time"

	"ottla"
)

func TestTurbulenceReturnsFaultRules(t *testing.T) {
	broker := ottla.Start(t, ottla.WithTurbulence(7))
	connection := must(net.Dial("tcp", broker.Addresses[0]))
	defer connection.Close()
	// Metadata v1 from the client "go", for no topic.
	request := []byte("\x00\x00\x00\x10\x00\x03\x00\x01\x00\x00\x00\x01\x00\x02go\x00\x00\x00\x00")
	for range 40 {
		must(connection.Write(request))
		var size int32
		check(binary.Read(connection, binary.BigEndian, &size))
		must(io.CopyN(io.Discard, connection, int64(size)))
	}
	done := must(broker.StopTurbulence(t.Context()))
	rule := done.Faults[0]
	equal(t, []any{done.Seed, rule.APIs, rule.ClientID}, []any{7, []string{"Metadata"}, "go"})
	equal(t, rule.Call > 0 && rule.Delay >= 30*time.Millisecond, true)
	must(broker.AddFault(t.Context(), rule))
	must(broker.AddFault(t.Context(), ottla.FaultRule{APIs: []string{"Fetch"}, MaxBytes: 1}))
	must(broker.AddFault(t.Context(), ottla.FaultRule{APIs: []string{"Fetch"}, Event: "leaderMoves"}))
	equal(t, must(broker.StartTurbulence(t.Context(), 0)), 0)
	equal(t, must(broker.StartTurbulence(t.Context(), ottla.RandomSeed)) >= 0, true)
}
