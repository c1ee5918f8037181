package ottla_test

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"ottla"
)

// row is one of packages/behaviours.json, which test/test-kit/behaviours.slow.test.ts describes.
type row struct {
	Name  string
	Start *struct {
		Config                  map[string]string
		Brokers, Controllers    int
		Security, RemoteStorage bool
		Proxy                   bool
	}
	Contents        json.RawMessage
	HTTP            *struct{ Of, Path, Body, Has string }
	TopicConfig     map[string]string
	Records, Later  []map[string]any
	KillsController *struct{ TimeoutMs time.Duration }
	Read            *struct {
		Topic       string
		Match       map[string]any
		ThenCreates bool
	}
	Expire string
	Wait   *struct {
		Match               map[string]any
		List                []map[string]any
		Count               *int
		Exact               bool
		Ordered             *bool
		TimeoutMs, DuringMs time.Duration
	}
	Outcome, Says, Warns string
	Offsets              []int64
}

// revive replaces what JSON cannot express.
func revive(value any) any {
	switch value := value.(type) {
	case nil:
		return ottla.Null
	case []any:
		list := []any{}
		for _, each := range value {
			list = append(list, revive(each))
		}
		return list
	case map[string]any:
		fields := map[string]any{}
		for name, each := range value {
			switch fields[name] = revive(each); name {
			case "$pattern":
				return regexp.MustCompile(each.(string))
			case "$contains":
				return func(text string) bool { return strings.Contains(text, each.(string)) }
			case "$throws":
				return func(string) bool { panic(each) }
			}
		}
		return fields
	}
	return value
}

func recordsOf(list ...map[string]any) (records []ottla.Record) {
	for _, each := range list {
		fields := revive(each).(map[string]any)
		record := ottla.Record{Key: fields["key"], Value: fields["value"]}
		headers, _ := fields["headers"].(map[string]any)
		for key, value := range headers {
			record.Headers = append(record.Headers, ottla.Header{Key: key, Value: value})
		}
		if holds, is := fields["where"].(func(string) bool); is {
			record.Where = func(it ottla.ReceivedRecord) bool { return holds(it.Value) }
		}
		records = append(records, record)
	}
	return records
}

func when[T any](list []T, isWanted bool, element T) []T {
	if isWanted {
		return append(list, element)
	}
	return list
}

func (r row) options(t *testing.T) (options []ottla.Option) {
	if r.Contents != nil {
		file := filepath.Join(t.TempDir(), "contents.json")
		check(os.WriteFile(file, r.Contents, 0o600))
		options = append(options, ottla.WithContents(file))
	}
	options = when(options, r.Start.Proxy, ottla.WithProxy())
	for name, value := range r.Start.Config {
		options = append(options, ottla.WithConfig(name, value))
	}
	options = when(options, r.Start.Brokers > 0, ottla.WithBrokers(r.Start.Brokers))
	options = when(options, r.Start.Controllers > 0, ottla.WithControllers(r.Start.Controllers))
	options = when(options, r.Start.Security, ottla.WithSecurity())
	return when(options, r.Start.RemoteStorage, ottla.WithRemoteStorage("memory"))
}

func (r row) wait(ctx context.Context, broker *ottla.Broker) ([]ottla.ReceivedRecord, error) {
	options := when(nil, r.Wait.Exact, ottla.Exact())
	options = when(options, r.Wait.Ordered != nil, ottla.AnyOrder())
	options = when(options, r.Wait.TimeoutMs > 0, ottla.Timeout(r.Wait.TimeoutMs*time.Millisecond))
	options = when(options, r.Wait.DuringMs > 0, ottla.During(r.Wait.DuringMs*time.Millisecond))
	if r.Wait.Count != nil {
		options = append(options, ottla.Count(*r.Wait.Count))
	}
	if r.Later != nil {
		done := make(chan any)
		time.AfterFunc(150*time.Millisecond, func() { done <- must(broker.Produce(ctx, "orders", recordsOf(r.Later...)...)) })
		defer func() { <-done }()
	}
	if r.Wait.List != nil {
		return broker.WaitForEach(ctx, "orders", recordsOf(r.Wait.List...), options...)
	}
	return broker.WaitForRecords(ctx, "orders", recordsOf(r.Wait.Match)[0], options...)
}

func (r row) response(broker *ottla.Broker) string {
	url := map[string]string{"proxy": broker.ProxyURL, "registry": broker.SchemaRegistryURL}[r.HTTP.Of] + r.HTTP.Path
	request := must(http.NewRequest(http.MethodGet, url, strings.NewReader(r.HTTP.Body)))
	if r.HTTP.Body != "" {
		request.Method = http.MethodPost
		request.Header.Set("content-type", "application/vnd.kafka.json.v2+json")
	}
	request.Close = true
	response := must(http.DefaultClient.Do(request))
	defer response.Body.Close()
	return string(must(io.ReadAll(response.Body)))
}

func (r row) act(ctx context.Context, broker *ottla.Broker) (offsets []int64, failure error) {
	defer func() {
		if cause := recover(); cause != nil {
			failure, _ = cause.(error)
			failure = cmp.Or(failure, fmt.Errorf("%v", cause))
		}
	}()
	if r.HTTP != nil {
		if text := r.response(broker); !strings.Contains(text, r.HTTP.Has) {
			panic(text)
		}
	}
	if r.KillsController != nil {
		killed := must(broker.ActiveController(ctx, long)).NodeID
		check(broker.KillController(ctx, killed))
		active := must(broker.ActiveController(ctx, ottla.Timeout(r.KillsController.TimeoutMs*time.Millisecond)))
		if active.NodeID == killed || !slices.Contains(must(broker.Controllers(ctx)), active) {
			panic(active)
		}
		reaches := func(state string, err error) {
			check(err)
			all := must(broker.Controllers(ctx))
			if !slices.ContainsFunc(all, func(c ottla.ClusterController) bool { return c.NodeID == killed && c.State == state }) {
				panic(all)
			}
		}
		reaches("running", broker.RestartController(ctx, killed))
		reaches("paused", broker.PauseController(ctx, killed))
		reaches("running", broker.ResumeController(ctx, killed))
		reaches("stopped", broker.StopController(ctx, killed))
	}
	if r.TopicConfig != nil {
		check(broker.CreateTopics(ctx, ottla.Topic{Name: "orders", Config: r.TopicConfig}))
	}
	if r.Records != nil {
		must(broker.Produce(ctx, "orders", recordsOf(r.Records...)...))
	}
	if r.Read != nil {
		must(broker.MatchingRecords(ctx, r.Read.Topic, recordsOf(r.Read.Match)[0]))
		if r.Read.ThenCreates {
			check(broker.CreateTopics(ctx, ottla.Topic{Name: r.Read.Topic}))
		}
		check(broker.CheckReads(ctx))
	}
	if r.Expire != "" {
		must(broker.AdvanceClockAndExpire(ctx, time.Minute, r.Expire))
	}
	if r.Wait != nil {
		for _, record := range must(r.wait(ctx, broker)) {
			offsets = append(offsets, record.Offset)
		}
	}
	return offsets, nil
}

func TestBehaviours(t *testing.T) {
	var rows []row
	check(json.Unmarshal(must(os.ReadFile(cmp.Or(os.Getenv("OTTLA_TEST_BEHAVIOURS"), "../behaviours.json"))), &rows))
	shared := ottla.Start(t)
	for _, r := range rows {
		t.Run(r.Name, func(t *testing.T) {
			broker := shared
			if r.Start != nil {
				var err error
				if broker, err = ottla.Run(t.Context(), r.options(t)...); err != nil {
					if r.Outcome != "refused" || !strings.Contains(err.Error(), r.Says) {
						t.Error(err)
					}
					return
				}
				t.Cleanup(func() { check(broker.Close()) })
				broker.ReportTo(t)
				equal(t, broker.Security != nil, r.Start.Security)
			} else {
				// The context of the test has ended by then.
				t.Cleanup(func() { check(shared.Reset(t.Context())) })
			}
			offsets, err := r.act(t.Context(), broker)
			outcome := "refused"
			if code := codeOf(err); code == "timeout" || code == "tooManyRecords" {
				outcome = "fails"
			} else if err == nil {
				outcome = "passes"
			}
			warnings := fmt.Sprint(must(broker.Warnings(t.Context())))
			if outcome != r.Outcome || !strings.Contains(fmt.Sprint(err), r.Says) || !strings.Contains(warnings, r.Warns) {
				t.Errorf("%s: %v; warnings: %s", outcome, err, warnings)
			}
			equal(t, fmt.Sprint(offsets), fmt.Sprint(r.Offsets))
		})
	}
}
