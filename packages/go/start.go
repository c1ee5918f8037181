// Package ottla starts a Kafka-wire-compatible broker for tests, and controls it.
//
//	broker := ottla.Start(t)
//	client, err := kgo.NewClient(kgo.SeedBrokers(broker.Addresses...))
//
// The command ottla must be on the path.
package ottla

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log"
	"net/http"
	"os"
	"runtime"
	"strconv"
	"strings"
	"testing"
	"time"
)

const startLimit = 2 * time.Minute

type settings struct {
	flags          []string
	config         map[string]string
	port           int
	dataDir        string
	schemaRegistry bool
	isSecure       bool
}

// An Option changes the broker that [Start] or [Run] starts.
type Option func(*settings)

// WithTopics creates topics, to which [Broker.Reset] returns.
func WithTopics(names ...string) Option {
	return func(s *settings) {
		for _, name := range names {
			WithTopic(Topic{Name: name})(s)
		}
	}
}

// WithTopic is [WithTopics] for a topic with partitions or configs.
func WithTopic(topic Topic) Option {
	// Text and numbers always have a JSON form.
	text, _ := json.Marshal(topic)
	return WithFlags("--topics=" + string(text))
}

// WithBrokers starts a cluster of this size.
func WithBrokers(count int) Option { return WithFlags("--brokers=" + strconv.Itoa(count)) }

// WithControllers starts a cluster with this number of controllers, and by default three brokers.
func WithControllers(count int) Option {
	// Of two equal flags, the later one counts.
	return func(s *settings) {
		s.flags = append([]string{"--brokers=3"}, append(s.flags, "--controllers="+strconv.Itoa(count))...)
	}
}

// WithSecurity requires TLS and a password, which [Broker.Security] has.
func WithSecurity() Option { return func(s *settings) { s.isSecure = true } }

// WithSignIn requires one way of signing in: "tls", "plain", "scram-sha-256", "scram-sha-512", "oauthbearer", "mtls"
// or "aws-msk-iam". [Broker.Security] has what clients need for it.
func WithSignIn(way string) Option { return WithFlags("--sign-in=" + way) }

// WithRemoteStorage allows tiered topics. The location is "memory", a folder, or s3://bucket/prefix.
func WithRemoteStorage(location string) Option { return WithFlags("--remote-storage=" + location) }

// WithConfig sets a broker config of Apache Kafka.
func WithConfig(name, value string) Option { return func(s *settings) { s.config[name] = value } }

// WithContents loads a YAML or JSON file with topics, schemas, records, users and groups, to which [Broker.Reset] returns.
func WithContents(path string) Option { return WithFlags("--contents=" + path) }

// WithSchemaRegistry starts a schema registry.
func WithSchemaRegistry() Option { return func(s *settings) { s.schemaRegistry = true } }

// WithProxy starts the HTTP proxy.
func WithProxy() Option { return WithFlags("--proxy-port=0") }

// WithRelease offers the APIs of an older Apache Kafka, such as "2.8".
func WithRelease(release string) Option { return WithFlags("--as=" + release) }

// WithStrict turns off the intended differences from Apache Kafka.
func WithStrict() Option { return WithFlags("--strict") }

// WithPort sets the port of the first broker; the others get the following ones.
func WithPort(port int) Option { return func(s *settings) { s.port = port } }

// WithDataDir keeps the data in a folder instead of in memory.
func WithDataDir(path string) Option { return func(s *settings) { s.dataDir = path } }

// WithFlags adds other flags of "ottla start".
func WithFlags(flags ...string) Option {
	return func(s *settings) { s.flags = append(s.flags, flags...) }
}

func (s settings) allFlags() []string {
	flags := []string{"--memory", "--no-schema-registry"}
	if s.dataDir != "" {
		flags[0] = "--data-dir=" + s.dataDir
	}
	if s.schemaRegistry {
		flags[1] = "--schema-registry-port=0"
	}
	if _, isSet := s.config["listeners"]; !isSet || s.port != 0 {
		flags = append(flags, "--host=localhost", "--port="+strconv.Itoa(s.port))
	}
	if _, isSet := s.config["ottla.metrics.listener"]; !isSet {
		flags = append(flags, "--no-metrics")
	}
	for name, value := range s.config {
		flags = append(flags, fmt.Sprintf("--config=%s=%s", name, value))
	}
	return append(flags, s.flags...)
}

// Start starts a broker on a free port, with its data in memory, and stops it at the end of the test.
// The test fails if the broker does not start. Its log gets the warnings of the broker and, after a failure, the last
// requests of clients.
func Start(t testing.TB, options ...Option) *Broker {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), startLimit)
	defer cancel()
	broker, err := run(ctx, options, func(warning string) { t.Log("ottla: warning: " + warning) })
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := broker.process.stop(); err != nil {
			t.Error(err)
		}
	})
	broker.ReportTo(t)
	return broker
}

// ReportTo fails the test at its end for an error of [Broker.CheckReads], and logs the last requests of clients if it
// has failed. [Start] does that by itself. It ends the test at once if the broker has died.
// Parallel tests fail if their broker is cleared, reset or restored, so call it after t.Parallel.
func (b *Broker) ReportTo(t testing.TB) {
	if b.process.hasEnded() && !b.process.isStopped.Load() {
		t.Fatal("ottla: the broker has died before this test:\n" + b.Log())
	}
	b.overlaps.watch(t)
	if os.Getenv("RUN_BY_OTTLA") != "" {
		// "ottla run" names the test in its findings. A failure shows at the next call.
		_ = b.send(context.WithValue(t.Context(), testKey{}, t.Name()), http.MethodGet, "", nil, nil)
	}
	b.process.reporters.Add(1)
	t.Cleanup(func() {
		defer b.process.reporters.Add(-1)
		_ = b.checkAtEnd()
		// The test may have closed the broker.
		_, _ = b.Warnings(t.Context())
		if mistake := b.process.mistake.Swap(nil); mistake != nil {
			t.Error(mistake)
		}
		if !t.Failed() {
			return
		}
		if text, _ := b.Transcript(t.Context(), 0); text != "" {
			t.Logf("The last requests to %s:\n%s", b.BootstrapServers, text)
		}
	})
}

// Run is [Start] for TestMain and other programs, which call [Broker.Close] themselves. The context limits only the
// start. The broker also ends with this process. Its warnings go to the standard logger.
func Run(ctx context.Context, options ...Option) (*Broker, error) {
	return run(ctx, options, func(warning string) { log.Print("ottla: warning: " + warning) })
}

// isInSynctest reads the first line of the stack, because the package synctest has no function for this.
func isInSynctest() bool {
	stack := make([]byte, 256)
	head, _, _ := strings.Cut(string(stack[:runtime.Stack(stack, false)]), "\n")
	return strings.Contains(head, ", synctest ")
}

func run(ctx context.Context, options []Option, report func(warning string)) (broker *Broker, err error) {
	if isInSynctest() {
		return nil, errors.New("ottla: a broker that starts inside synctest would stop its clock; " +
			"write broker := ottla.Start(t) before synctest.Test")
	}
	s := settings{config: map[string]string{}}
	for _, option := range options {
		option(&s)
	}
	executable, err := findExecutable()
	if err != nil {
		return nil, err
	}
	flags, keys := s.allFlags(), ""
	if s.isSecure {
		if keys, err = os.MkdirTemp("", "ottla-"); err != nil {
			return nil, fmt.Errorf("ottla: %w", err)
		}
		flags = append(flags, "--secure="+keys)
	}
	process, err := startProcess(ctx, executable, flags)
	if err != nil {
		_ = os.RemoveAll(keys)
		return nil, err
	}
	process.origin, process.keys, process.report = executable, keys, report
	if process.secureFolder != "" {
		process.security, err = readSecurity(process.secureFolder)
	}
	if err == nil {
		broker, err = connect(ctx, process, "")
	}
	if err != nil {
		_ = process.stop()
		return nil, err
	}
	return broker, nil
}
