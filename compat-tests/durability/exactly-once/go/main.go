// Reads records, processes them and writes the results in transactions with franz-go, until it is killed. Aborts every 20th
// transaction and reads its records again. Prints "committed N" after each committed one. Arguments: address, input topic,
// output topic, group, transactional id, records per transaction.
package main

import (
	"context"
	"fmt"
	"os"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

func main() {
	if err := process(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func process(args []string) error {
	size, err := strconv.Atoi(args[5])
	if err != nil {
		return err
	}
	session, err := kgo.NewGroupTransactSession(
		kgo.SeedBrokers(args[0]),
		kgo.ConsumeTopics(args[1]),
		kgo.DefaultProduceTopic(args[2]),
		kgo.ConsumerGroup(args[3]),
		kgo.TransactionalID(args[4]),
		kgo.TransactionTimeout(10*time.Second),
		kgo.FetchIsolationLevel(kgo.ReadCommitted()),
		kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()),
		kgo.RequireStableFetchOffsets(),
		kgo.SessionTimeout(6*time.Second),
		kgo.HeartbeatInterval(500*time.Millisecond),
		kgo.MetadataMinAge(100*time.Millisecond),
	)
	if err != nil {
		return err
	}
	defer session.Close()
	for committed, attempts := 0, 0; ; {
		fetches := session.PollRecords(context.Background(), size)
		if fetches.NumRecords() == 0 {
			continue
		}
		if err := session.Begin(); err != nil {
			return err
		}
		failure := kgo.AbortingFirstErrPromise(session.Client())
		fetches.EachRecord(func(record *kgo.Record) {
			value := append([]byte("processed "), record.Value...)
			session.Produce(context.Background(), &kgo.Record{Key: record.Key, Value: value}, failure.Promise())
		})
		attempts++
		commit := failure.Err() == nil && attempts%20 != 0
		isCommitted, err := session.End(context.Background(), kgo.TransactionEndTry(commit))
		if err != nil {
			return err
		}
		if isCommitted {
			committed++
			fmt.Println("committed", committed)
		}
	}
}
