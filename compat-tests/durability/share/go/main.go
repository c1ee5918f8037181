// A member of a share group. ledger.ts describes what it does and prints. Arguments: servers, group, topic.
package main

import (
	"context"
	"fmt"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

func show(what string, record *kgo.Record) {
	fmt.Println(what, time.Now().UnixMilli(), record.Partition, record.Offset, record.DeliveryCount())
}

func main() {
	var lock sync.Mutex
	// By partition: whether all acknowledgements since the last poll have succeeded.
	succeeded := map[int32]bool{}
	client, err := kgo.NewClient(
		kgo.SeedBrokers(strings.Split(os.Args[1], ",")...),
		kgo.ShareGroup(os.Args[2]),
		kgo.ConsumeTopics(os.Args[3]),
		kgo.ShareMaxRecords(20),
		kgo.FetchMaxWait(200*time.Millisecond),
		kgo.MetadataMinAge(200*time.Millisecond),
		kgo.ShareAckCallback(func(_ *kgo.Client, results kgo.ShareAckResults) {
			lock.Lock()
			defer lock.Unlock()
			for _, result := range results {
				before, isKnown := succeeded[result.Partition]
				succeeded[result.Partition] = result.Err == nil && (before || !isKnown)
			}
		}),
	)
	if err != nil {
		panic(err)
	}
	for {
		limit, cancel := context.WithTimeout(context.Background(), 200*time.Millisecond)
		records := client.PollFetches(limit).Records()
		cancel()
		if len(records) == 0 {
			fmt.Println("idle", time.Now().UnixMilli())
			continue
		}
		var accepted []*kgo.Record
		for _, record := range records {
			show("delivered", record)
			if record.Offset%25 == 0 && record.DeliveryCount() == 1 {
				record.Ack(kgo.AckRelease)
				continue
			}
			record.Ack(kgo.AckAccept)
			accepted = append(accepted, record)
		}
		if err := client.FlushAcks(context.Background()); err != nil {
			panic(err)
		}
		lock.Lock()
		for _, record := range accepted {
			if succeeded[record.Partition] {
				show("confirmed", record)
			}
		}
		clear(succeeded)
		lock.Unlock()
	}
}
