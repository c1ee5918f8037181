package ottla_test

import (
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"strings"
	"testing"
	"time"

	"ottla"
)

var long = ottla.Timeout(time.Minute)

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func equal[T any](t *testing.T, got, want T) {
	t.Helper()
	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %#v, want %#v", got, want)
	}
}

func codeOf(err error) string {
	if refusal := (*ottla.Error)(nil); errors.As(err, &refusal) {
		return refusal.Code
	}
	return ""
}

func TestRecordsKeepTheirBytesDigitsAndHeaders(t *testing.T) {
	broker, ctx, partition := ottla.Start(t), t.Context(), 1
	check(broker.CreateTopics(ctx, ottla.Topic{Name: "orders", Partitions: 2}))
	order := ottla.Record{
		Key:       []byte{0xff},
		Value:     map[string]int64{"id": math.MaxInt64},
		Headers:   []ottla.Header{{Key: "a", Value: "ö"}, {Key: "a", Value: ottla.Null}},
		Partition: &partition,
		Timestamp: time.Now(),
	}
	produced := must(broker.Produce(ctx, "orders", order, ottla.Record{Value: ottla.Null}, ottla.Record{Value: 0}))
	equal(t, produced[0], ottla.ProducedRecord{Partition: 1})
	got := must(broker.WaitForRecords(ctx, "orders", order))[0]
	equal(t, got.KeyBytes, []byte{0xff})
	equal(t, got.Value, `{"id":9223372036854775807}`)
	equal(t, got.TimestampMillis, order.Timestamp.UnixMilli())
	equal(t, got.HeaderList, []ottla.ReceivedHeader{{Key: "a", Value: "ö", ValueBytes: []byte("ö")}, {Key: "a"}})
	equal(t, len(must(broker.MatchingRecords(ctx, "orders", ottla.Record{Value: ottla.Null}))), 1)
	must(broker.WaitForEach(ctx, "orders", []ottla.Record{order, {Value: "0"}}, ottla.AnyOrder()))
	_, err := broker.WaitForRecords(ctx, "orders", ottla.Record{}, ottla.Count(2), ottla.Exact())
	equal(t, codeOf(err), "tooManyRecords")
}

func TestSnapshotsForksAndTime(t *testing.T) {
	broker, ctx := ottla.Start(t), t.Context()
	must(broker.Produce(ctx, "orders", ottla.Record{Value: "coffee"}))
	snapshot := must(broker.Snapshot(ctx))
	check(broker.Clear(ctx))
	fork := must(broker.ForkAt(ctx, snapshot))
	equal(t, len(must(fork.Records(ctx, "orders"))), 1)
	equal(t, len(must(broker.Records(ctx, "orders"))), 0)
	check(fork.Close())
	check(fork.Close())
	check(broker.Restore(ctx, snapshot))
	check(broker.RemoveSnapshot(ctx, snapshot))
	if broker.Restore(ctx, snapshot) == nil {
		t.Error("a removed snapshot was restored")
	}
	equal(t, len(must(broker.Records(ctx, "orders"))), 1)
	equal(t, must(broker.AdvanceClockAndExpire(ctx, 200*time.Hour)).Ahead, 200*time.Hour)
	equal(t, len(must(broker.Records(ctx, "orders"))), 0)
	check(broker.Reset(ctx))

	short := ottla.Timeout(time.Millisecond)
	equal(t, codeOf(broker.WaitForTopic(ctx, "orders", short)), "timeout")
	_, err := broker.WaitForGroup(ctx, "kitchen", ottla.Members(2), short)
	equal(t, codeOf(err), "timeout")
	_, err = broker.WaitForTransaction(ctx, "till", short)
	equal(t, codeOf(err), "timeout")
	equal(t, codeOf(broker.WaitForZeroLag(ctx, "kitchen", ottla.Topics("orders"), short)), "timeout")
	equal(t, strings.Contains(must(broker.Explain(ctx, "kitchen")), "kitchen"), true)
}

func TestAFaultChangesARequest(t *testing.T) {
	broker, ctx, version, kept := ottla.Start(t), t.Context(), 0, 3
	must(broker.AddFault(ctx, ottla.FaultRule{NoAnswer: true}))
	check(broker.ClearFaults(ctx))
	fault := must(broker.AddFault(ctx, ottla.FaultRule{APIs: []string{"ApiVersions"}, Version: &version, Truncate: &kept}))
	connection := must(net.Dial("tcp", broker.Addresses[0]))
	defer connection.Close()
	// ApiVersions v0 with the client id "a".
	must(connection.Write([]byte{0, 0, 0, 11, 0, 18, 0, 0, 0, 0, 0, 1, 0, 1, 'a'}))
	equal(t, len(must(io.ReadAll(connection))), kept)
	equal(t, must(fault.Wait(ctx, long)), 1)
	check(fault.Remove(ctx))
	equal(t, must(broker.Requests(ctx, 1))[0].ClientID, "a")
	equal(t, strings.Contains(must(broker.Transcript(ctx, 0)), "ApiVersions"), true)
	check(broker.ClearRequests(ctx))
	equal(t, len(must(broker.Requests(ctx, 1))), 0)
}

func TestAClusterSurvivesItsLeader(t *testing.T) {
	cluster, ctx := ottla.Start(t, ottla.WithBrokers(3)), t.Context()
	equal(t, len(cluster.Addresses), 3)
	must(cluster.Produce(ctx, "orders", ottla.Record{Value: "coffee"}))
	first := must(cluster.Leader(ctx, "orders", 0)).NodeID
	check(cluster.KillBroker(ctx, first))
	equal(t, must(cluster.Leader(ctx, "orders", 0, long)).NodeID == first, false)
	check(cluster.RestartBroker(ctx, first))
	check(cluster.PauseBroker(ctx, first))
	equal(t, must(cluster.Brokers(ctx))[first-1].State, "paused")
	check(cluster.ResumeBroker(ctx, first))
	check(cluster.Cut(ctx, []int{first}, ottla.Controller))
	check(cluster.Heal(ctx))
	check(cluster.WaitForReplicas(ctx, "", long))
	check(cluster.StopBroker(ctx, first))
	equal(t, must(cluster.Records(ctx, "orders"))[0].Value, "coffee")
}

func TestRecordsWithASchema(t *testing.T) {
	t.Setenv("KAFKA_NUM_PARTITIONS", "of the application")
	broker, ctx := ottla.Start(t, ottla.WithSchemaRegistry()), t.Context()
	schema := strings.NewReader(`{"schema": "\"long\""}`)
	check(must(http.Post(broker.SchemaRegistryURL+"/subjects/counts-value/versions", "application/json", schema)).Body.Close())
	must(broker.Produce(ctx, "counts", ottla.Record{Value: math.MaxInt64, Schema: &ottla.Schema{}}))
	equal[any](t, must(broker.Records(ctx, "counts"))[0].DecodedValue, json.Number("9223372036854775807"))
}

func TestRecordsOverHTTP(t *testing.T) {
	broker := ottla.Start(t, ottla.WithProxy())
	body := strings.NewReader(`{"records": [{"value": 7}]}`)
	check(must(http.Post(broker.ProxyURL+"/topics/counts", "application/vnd.kafka.json.v2+json", body)).Body.Close())
	equal(t, must(broker.Records(t.Context(), "counts"))[0].Value, "7")
}

func TestTheBrokerEndsWithItsTest(t *testing.T) {
	var address string
	t.Run("inner", func(t *testing.T) { address = ottla.Start(t).BootstrapServers })
	if _, err := net.Dial("tcp", address); err == nil {
		t.Errorf("%s is still open", address)
	}
}

func TestAFailedStartNamesTheCause(t *testing.T) {
	_, err := ottla.Run(t.Context(), ottla.WithConfig("num.partitions", "many"))
	equal(t, strings.Contains(err.Error(), "num.partitions"), true)
	t.Setenv("PATH", t.TempDir())
	_, err = ottla.Run(t.Context())
	equal(t, strings.Contains(err.Error(), "on the path"), true)
}

// failed is a test that has failed, and keeps its log.
type failed struct {
	testing.TB
	log strings.Builder
}

func (f *failed) Failed() bool                      { return true }
func (f *failed) Log(parts ...any)                  { fmt.Fprintln(&f.log, parts...) }
func (f *failed) Logf(format string, values ...any) { fmt.Fprintf(&f.log, format, values...) }

func TestAContentsFileGivesTheBrokersAndTheSignIn(t *testing.T) {
	file := filepath.Join(t.TempDir(), "ottla.yaml")
	equal(t, os.WriteFile(file, []byte("cluster: { brokers: 2, secure: true, port: 1 }"), 0o600), nil)
	broker := ottla.Start(t, ottla.WithContents(file))
	equal(t, len(broker.Addresses), 2)
	equal(t, must(tls.Dial("tcp", broker.Addresses[1], broker.Security.TLS)).Close(), nil)
}

func TestTheLogOfAFailedTestHasWarningsAndTheLastRequests(t *testing.T) {
	var test failed
	t.Run("inner", func(t *testing.T) {
		test.TB = t
		broker := ottla.Start(&test, ottla.WithSecurity(), ottla.WithConfig("num.partition", "2"))
		connection := must(tls.Dial("tcp", broker.Addresses[0], broker.Security.TLS))
		defer connection.Close()
		must(connection.Write([]byte{0, 0, 0, 11, 0, 18, 0, 0, 0, 0, 0, 1, 0, 1, 'a'}))
		must(connection.Read(make([]byte, 1)))
	})
	equal(t, regexp.MustCompile(`(?s)warning: .*num.partition.*a → ApiVersions`).MatchString(test.log.String()), true)
}
