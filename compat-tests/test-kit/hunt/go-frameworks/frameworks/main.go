// Services of franz-go and Watermill that write to PostgreSQL. The first argument selects one, and the second is `bug` or `twin`.
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"log"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/IBM/sarama"
	"github.com/ThreeDotsLabs/watermill"
	"github.com/ThreeDotsLabs/watermill-kafka/v3/pkg/kafka"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/twmb/franz-go/pkg/kgo"
)

var (
	ctx     = context.Background()
	hasBug  = os.Args[2] == "bug"
	brokers = strings.Split(os.Getenv("KAFKA_BROKERS"), ",")
	pool    = must(pgxpool.New(ctx, os.Getenv("DATABASE_URL")))
	ownLog  = must(os.OpenFile(os.Getenv("SERVICE_LOG"), os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600))
)

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

// store repeats a failed write for ever.
func store(value []byte, partition int32, offset int64) {
	fmt.Fprintf(ownLog, "{\"atMs\":%d,\"got\":\"%d %d\"}\n", time.Now().UnixMilli(), partition, offset)
	var order struct {
		ID     string
		Amount int
	}
	if err := json.Unmarshal(value, &order); err != nil {
		log.Print(err)
		return
	}
	for {
		_, err := pool.Exec(ctx, "insert into results values ($1, $2) on conflict do nothing", order.ID, order.Amount)
		if err == nil {
			return
		}
		log.Print(err)
		time.Sleep(300 * time.Millisecond)
	}
}

func franz(options ...kgo.Opt) *kgo.Client {
	return must(kgo.NewClient(append(options, kgo.SeedBrokers(brokers...), kgo.ConsumerGroup("rows"), kgo.ConsumeTopics("orders"))...))
}

// greedy commits what it has polled, whether or not its loop has got there.
func greedy() {
	var options []kgo.Opt
	if hasBug {
		options = append(options, kgo.GreedyAutoCommit())
	}
	for client := franz(options...); ; {
		client.PollFetches(ctx).EachRecord(func(record *kgo.Record) { store(record.Value, record.Partition, record.Offset) })
	}
}

// concurrent marks each record when its own handler ends, although earlier ones may still run.
func concurrent() {
	for client := franz(kgo.AutoCommitMarks()); ; {
		records := client.PollFetches(ctx).Records()
		var handlers sync.WaitGroup
		for _, record := range records {
			handlers.Go(func() {
				store(record.Value, record.Partition, record.Offset)
				if hasBug {
					client.MarkCommitRecords(record)
				}
			})
		}
		if !hasBug {
			handlers.Wait()
			client.MarkCommitRecords(records...)
		}
	}
}

// handing acknowledges a message when its pipeline has taken it.
func handing() {
	config := kafka.DefaultSaramaSubscriberConfig()
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	subscriber := must(kafka.NewSubscriber(kafka.SubscriberConfig{
		Brokers: brokers, ConsumerGroup: "rows", Unmarshaler: kafka.DefaultMarshaler{}, OverwriteSaramaConfig: config,
	}, watermill.NopLogger{}))
	pipeline := make(chan func(), 100)
	go func() {
		for work := range pipeline {
			work()
		}
	}()
	for message := range must(subscriber.Subscribe(ctx, "orders")) {
		partition, _ := kafka.MessagePartitionFromCtx(message.Context())
		offset, _ := kafka.MessagePartitionOffsetFromCtx(message.Context())
		pipeline <- func() {
			store(message.Payload, partition, offset)
			message.Ack()
		}
		if hasBug {
			message.Ack()
		}
	}
}

func main() {
	map[string]func(){"greedy": greedy, "concurrent": concurrent, "handing": handing}[os.Args[1]]()
}
