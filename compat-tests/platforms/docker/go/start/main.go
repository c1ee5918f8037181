// Starts the image with the Kafka module of Testcontainers, and runs a command with its address. Arguments: IMAGE COMMAND…
package main

import (
	"context"
	"errors"
	"log"
	"os"
	"os/exec"

	"github.com/testcontainers/testcontainers-go"
	"github.com/testcontainers/testcontainers-go/modules/kafka"
)

func run(ctx context.Context) (err error) {
	container, err := kafka.Run(ctx, os.Args[1])
	defer func() { err = errors.Join(err, testcontainers.TerminateContainer(container)) }()
	if err != nil {
		return err
	}
	brokers, err := container.Brokers(ctx)
	if err != nil {
		return err
	}
	command := exec.Command(os.Args[2], append(os.Args[3:], brokers[0])...)
	command.Stdout, command.Stderr = os.Stdout, os.Stderr
	return command.Run()
}

func main() {
	if err := run(context.Background()); err != nil {
		log.Fatal(err)
	}
}
