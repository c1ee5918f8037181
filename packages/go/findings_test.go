package ottla_test

import (
	"fmt"
	"io"
	"net"
	"strings"
	"testing"

	"ottla"
)

type failureRecorder struct {
	testing.TB
	text string
}

func (r *failureRecorder) Error(args ...any) { r.text += fmt.Sprint(args...) }

func TestAFindingFailsATestUnlessItIsAllowed(t *testing.T) {
	broker := ottla.Start(t)
	broker.AssertNoFindings(t)
	connection := must(net.Dial("tcp", broker.Addresses[0]))
	defer connection.Close()
	// The header of Fetch v0 with the client id "a".
	must(connection.Write([]byte{0, 0, 0, 11, 0, 1, 0, 0, 0, 0, 0, 1, 0, 1, 'a'}))
	_, _ = io.ReadAll(connection)
	finding := must(broker.Findings(t.Context()))[0]
	equal(t, finding.Kind+" "+finding.Client.ID+" "+finding.Evidence.Requests[0].API, "needs-older-kafka a Fetch")
	broker.AssertNoFindings(t, "needs-older-kafka")
	recorder := &failureRecorder{TB: t}
	broker.AssertNoFindings(recorder, "unsafe-acks")
	equal(t, strings.Contains(recorder.text, "Fetch version 0"), true)
}
