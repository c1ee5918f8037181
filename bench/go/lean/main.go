// Sends one workload of bench/lean.ts with franz-go, which needs so little CPU time that the broker decides the rate.
// It prints "ready" after its set-up, waits for a line of input, does the work, and exits.
package main

import (
	"bufio"
	"context"
	"crypto/tls"
	"crypto/x509"
	"flag"
	"fmt"
	"log"
	"math/rand/v2"
	"os"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/sasl/scram"
)

var (
	brokers     = flag.String("brokers", "", "addresses of plain listeners, with commas")
	topic       = flag.String("topic", "", "an existing topic")
	partitions  = flag.Int("partitions", 1, "partitions of the topic")
	count       = flag.Int("count", 0, "records, transactions or commits of all clients together")
	size        = flag.Int("bytes", 100, "size of a value")
	clients     = flag.Int("clients", 1, "clients that work at the same time")
	fetchBytes  = flag.Int("fetch-bytes", 1<<20, "limit of a fetch for each partition")
	codec       = flag.String("codec", "none", "compression of batches")
	hasKeys     = flag.Bool("keys", false, "spreads each request over all partitions")
	secure      = flag.String("secure", "", "address of a listener with TLS and SCRAM, which then gets the load")
	certificate = flag.String("certificate", "", "PEM file with the certificate of that listener")
)

var codecs = map[string]kgo.CompressionCodec{
	"none":   kgo.NoCompression(),
	"gzip":   kgo.GzipCompression(),
	"snappy": kgo.SnappyCompression(),
	"lz4":    kgo.Lz4Compression(),
	"zstd":   kgo.ZstdCompression(),
}

// Each function sets up one client, and returns its work.
var workloads = map[string]func(id int) func(){
	"produce":      produce,
	"consume":      consume,
	"share":        share,
	"single":       single,
	"transactions": transactions,
	"commits":      commits,
}

var (
	ctx    = context.Background()
	values [][]byte
	login  = scram.Auth{User: "bench", Pass: "bench-password"}
)

func main() {
	flag.Parse()
	values = orders(*size)
	if *secure != "" {
		addUser()
	}
	work := make([]func(), *clients)
	forEachClient(func(id int) { work[id] = workloads[flag.Arg(0)](id) })
	fmt.Println("ready")
	_, err := bufio.NewReader(os.Stdin).ReadString('\n')
	check(err)
	forEachClient(func(id int) { work[id]() })
}

func forEachClient(do func(id int)) {
	var running sync.WaitGroup
	for id := range *clients {
		running.Go(func() { do(id) })
	}
	running.Wait()
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

// Returns values that resemble JSON, so that the codecs have realistic work.
func orders(size int) [][]byte {
	random := rand.New(rand.NewPCG(1, 2))
	states := []string{"created", "paid", "packed", "shipped", "returned"}
	all := make([][]byte, 4096)
	for i := range all {
		for len(all[i]) < size {
			all[i] = fmt.Appendf(all[i], `{"order":%d,"customer":"c-%x","state":%q,"cents":%d},`,
				random.IntN(1e9), random.Uint32(), states[random.IntN(len(states))], random.IntN(1e5))
		}
		all[i] = all[i][:size]
	}
	return all
}

func record(number int) *kgo.Record {
	made := &kgo.Record{Value: values[number%len(values)]}
	if *hasKeys {
		made.Key = strconv.AppendInt(nil, int64(number), 10)
	}
	return made
}

func connectPlain(options ...kgo.Opt) *kgo.Client {
	usual := []kgo.Opt{
		kgo.SeedBrokers(strings.Split(*brokers, ",")...),
		kgo.DefaultProduceTopic(*topic),
		kgo.ProducerBatchCompression(codecs[*codec]),
	}
	client, err := kgo.NewClient(append(usual, options...)...)
	check(err)
	return client
}

func connect(options ...kgo.Opt) *kgo.Client {
	if *secure == "" {
		return connectPlain(options...)
	}
	pem, err := os.ReadFile(*certificate)
	check(err)
	trusted := x509.NewCertPool()
	trusted.AppendCertsFromPEM(pem)
	return connectPlain(append(options,
		kgo.SeedBrokers(*secure), kgo.DialTLSConfig(&tls.Config{RootCAs: trusted}), kgo.SASL(login.AsSha256Mechanism()))...)
}

func addUser() {
	user := kadm.UpsertSCRAM{User: login.User, Password: login.Pass, Mechanism: kadm.ScramSha256, Iterations: 4096}
	client := connectPlain()
	defer client.Close()
	results, err := kadm.NewClient(client).AlterUserSCRAMs(ctx, nil, []kadm.UpsertSCRAM{user})
	check(err)
	check(results.Error())
}

// Writes a record to each partition, so that the work finds all leaders and files ready.
func openPartitions() {
	client := connectPlain(kgo.RecordPartitioner(kgo.ManualPartitioner()))
	defer client.Close()
	first := make([]*kgo.Record, *partitions)
	for partition := range first {
		first[partition] = &kgo.Record{Partition: int32(partition), Value: values[0]}
	}
	check(client.ProduceSync(ctx, first...).FirstErr())
}

func produce(int) func() {
	openPartitions()
	client := connect()
	check(client.ProduceSync(ctx, record(0)).FirstErr())
	return func() {
		for number := range *count / *clients {
			client.Produce(ctx, record(number), func(_ *kgo.Record, err error) { check(err) })
		}
		check(client.Flush(ctx))
	}
}

func consume(int) func() {
	client := connect(kgo.FetchMaxPartitionBytes(int32(*fetchBytes)))
	check(client.Ping(ctx))
	return func() {
		client.AddConsumeTopics(*topic)
		for left := *count; left > 0; {
			left -= poll(ctx, client)
		}
	}
}

func poll(until context.Context, client *kgo.Client) int {
	fetches := client.PollFetches(until)
	if until.Err() == nil {
		check(fetches.Err())
	}
	return fetches.NumRecords()
}

var (
	shared                  atomic.Int64
	untilShared, endSharing = context.WithCancel(ctx)
)

// A poll accepts the records of the one before it.
func share(int) func() {
	resource := kmsg.IncrementalAlterConfigsRequestResource{
		ResourceType: kmsg.ConfigResourceTypeGroupConfig,
		ResourceName: *topic,
		Configs:      []kmsg.IncrementalAlterConfigsRequestResourceConfig{{Name: "share.auto.offset.reset", Value: new("earliest")}},
	}
	request := kmsg.IncrementalAlterConfigsRequest{Resources: []kmsg.IncrementalAlterConfigsRequestResource{resource}}
	_, err := request.RequestWith(ctx, connect())
	check(err)
	client := connect(kgo.ShareGroup(*topic), kgo.ConsumeTopics(*topic))
	shared.Add(int64(poll(ctx, client)))
	return func() {
		for shared.Add(int64(poll(untilShared, client))) < int64(*count) {
		}
		endSharing()
	}
}

// The client waits for each step before the next, as a service does. The first step belongs to the set-up.
func inSteps(step func(number int)) func() {
	step(0)
	return func() {
		for number := range *count / *clients {
			step(number + 1)
		}
	}
}

func single(int) func() {
	client := connect(kgo.ProducerLinger(0))
	return inSteps(func(number int) { check(client.ProduceSync(ctx, record(number)).FirstErr()) })
}

func transactions(id int) func() {
	client := connect(kgo.ProducerLinger(0), kgo.TransactionalID(fmt.Sprintf("%s-%d", *topic, id)))
	return inSteps(func(number int) {
		check(client.BeginTransaction())
		check(client.ProduceSync(ctx, record(number)).FirstErr())
		check(client.EndTransaction(ctx, kgo.TryCommit))
	})
}

func commits(id int) func() {
	admin := kadm.NewClient(connect())
	group := fmt.Sprintf("%s-%d", *topic, id)
	return inSteps(func(number int) {
		offsets := kadm.Offsets{*topic: {0: {Topic: *topic, At: int64(number), LeaderEpoch: -1}}}
		check(admin.CommitAllOffsets(ctx, group, offsets))
	})
}
