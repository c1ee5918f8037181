// Sends orders with Sarama, and prints a line for each acknowledgement. Arguments: bootstrap servers, count. All else has its default.
package main

import (
	"fmt"
	"log"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/IBM/sarama"
)

func main() {
	producer, err := sarama.NewSyncProducer(strings.Split(os.Args[1], ","), nil)
	if err != nil {
		log.Fatal(err)
	}
	for count, _ := strconv.Atoi(os.Args[2]); count > 0; count-- {
		_, offset, err := producer.SendMessage(&sarama.ProducerMessage{Topic: "orders", Value: sarama.StringEncoder("tea")})
		if err != nil {
			log.Fatal(err)
		}
		fmt.Println(offset)
		time.Sleep(50 * time.Millisecond)
	}
	time.Sleep(time.Hour)
}
