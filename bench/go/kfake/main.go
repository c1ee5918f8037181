// Runs kfake, the test broker of franz-go, on the port that the argument names, for `bench/run --kfake`.
package main

import (
	"log"
	"os"
	"strconv"

	"github.com/twmb/franz-go/pkg/kfake"
)

func main() {
	port, err := strconv.Atoi(os.Args[1])
	if err != nil {
		log.Fatal(err)
	}
	if _, err := kfake.NewCluster(kfake.Ports(port), kfake.AllowAutoTopicCreation()); err != nil {
		log.Fatal(err)
	}
	select {}
}
