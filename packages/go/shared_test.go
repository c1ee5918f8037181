//go:build unix

package ottla

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"
)

func pidOf(broker *Broker) int { return broker.process.channel.owner.Pid }

func expect(t *testing.T, isTrue bool, claim string) {
	t.Helper()
	if !isTrue {
		t.Errorf("not true: %s", claim)
	}
}

func TestFurtherBrokersShareAProcessUnlessTheyUseTheDisk(t *testing.T) {
	first, second, onDisk := Start(t), Start(t, WithSecurity()), Start(t, WithDataDir(t.TempDir()))
	expect(t, pidOf(first) == pidOf(second), "brokers in memory share a process")
	expect(t, pidOf(first) != pidOf(onDisk), "a broker on disk has its own")
	_ = first.Close()
	_, err := net.Dial("tcp", first.BootstrapServers)
	expect(t, err != nil, "the port is free")
	expect(t, second.Reset(t.Context()) == nil, "the other broker runs")
	expect(t, strings.Contains(first.Log(), "Stopping") && !strings.Contains(second.Log(), "Stopping"), "own logs")
}

func TestParallelTestsHaveTheirOwnRecords(t *testing.T) {
	for i := range 18 {
		t.Run(fmt.Sprint(i), func(t *testing.T) {
			broker := Start(t)
			t.Parallel()
			_, _ = broker.Produce(t.Context(), "orders", Record{Value: i})
			records, _ := broker.Records(t.Context(), "orders")
			expect(t, len(records) == 1 && records[0].Value == fmt.Sprint(i), "only the own record is there")
		})
	}
}

func TestNoGoroutineOutlivesABroker(t *testing.T) {
	_ = Start(t).Close()
	stacks := make([]byte, 1<<20)
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(10 * time.Millisecond) {
		text := string(stacks[:runtime.Stack(stacks, true)])
		if !strings.Contains(text, "created by ottla.") {
			return
		}
		if time.Now().After(deadline) {
			t.Fatal(text)
		}
	}
}

func TestAProcessThatEndsOrHangsIsReplaced(t *testing.T) {
	usual := stopLimit
	defer func() { stopLimit = usual }()
	for _, signal := range []syscall.Signal{syscall.SIGKILL, syscall.SIGSTOP} {
		old := Start(t)
		_ = old.process.channel.owner.Signal(signal)
		stopLimit = 100 * time.Millisecond
		expect(t, kept.process.open(t.Context(), []byte(`{"flags":[],"variables":[]}`)) == nil, "the request fails")
		stopLimit = usual
		expect(t, pidOf(Start(t)) != pidOf(old), "the next broker has another process")
		expect(t, old.Reset(t.Context()) != nil, "the old broker reports its end")
	}
}

func TestAProcessThatOutlastsTheContextOfAStartIsReplaced(t *testing.T) {
	owner := Start(t).process.channel.owner
	_ = owner.Signal(syscall.SIGSTOP)
	ctx, cancel := context.WithTimeout(t.Context(), 200*time.Millisecond)
	defer cancel()
	_, err := Run(ctx)
	_ = owner.Signal(syscall.SIGCONT)
	expect(t, errors.Is(err, context.DeadlineExceeded), "the start fails")
	expect(t, pidOf(Start(t)) != owner.Pid, "the next broker has another process")
}

func TestAClosedBrokerDoesNotControlTheNextOneOnItsPort(t *testing.T) {
	old := Start(t)
	_ = old.Close()
	Start(t, WithFlags("--control="+strings.TrimPrefix(old.process.controlURL, "http://")))
	expect(t, old.Reset(t.Context()) != nil, "the reset fails")
}

func TestAStopThatTheProcessHasGivenUpFails(t *testing.T) {
	output := strings.NewReader("ottla: the broker has not stopped in 20000 ms; its ports may still be open\n")
	nothing := func() error { return nil }
	ended, _ := follow(t.Context(), &channel{output, nothing, nothing, nil})
	err := (&Broker{process: ended}).Close()
	expect(t, strings.Contains(fmt.Sprint(err), "ports may still be open"), "Close returns the message")
}

func TestRelativePathsFollowTheWorkingDirectory(t *testing.T) {
	Start(t)
	t.Chdir(t.TempDir())
	_ = os.WriteFile("kafka.json", []byte(`{"topics": ["menu"]}`), 0o600)
	expect(t, Start(t, WithContents("kafka.json")).WaitForTopic(t.Context(), "menu") == nil, "the topic exists")
}

// wrapExecutable puts a script on the path that runs this line before Ottla. It returns the folder of the script.
func wrapExecutable(t *testing.T, line string) string {
	current, _ := exec.LookPath("ottla")
	folder := t.TempDir()
	script := fmt.Sprintf("#!/bin/sh\n%s\nexec '%s' \"$@\"\n", line, current)
	_ = os.WriteFile(filepath.Join(folder, "ottla"), []byte(script), 0o700)
	t.Setenv("PATH", folder+":"+os.Getenv("PATH"))
	return folder
}

func TestABrokerOfAnotherReleaseIsRefusedByName(t *testing.T) {
	other := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write([]byte("{}")) }))
	defer other.Close()
	_, err := AttachTo(t.Context(), other.URL, "")
	expect(t, strings.Contains(fmt.Sprint(err), other.URL+" is from another release"), "the error names the broker")
}

func TestAProcessThatDiesDuringItsLaunchIsTriedAgain(t *testing.T) {
	wrapExecutable(t, "mkdir $0.once 2>&- && kill -9 $$")
	Start(t)
	expect(t, pidOf(Start(t)) == pidOf(Start(t)), "later brokers share a process")
}

func TestASuspendedProcessFailsAWaitAndTheCheckOfItsReads(t *testing.T) {
	broker := Start(t, WithDataDir(t.TempDir()))
	_, _ = broker.Records(t.Context(), "orders")
	defer func(answer, stop time.Duration) { answerLimit, stopLimit = answer, stop }(answerLimit, stopLimit)
	answerLimit, stopLimit = 10*time.Millisecond, 100*time.Millisecond
	_ = broker.process.channel.owner.Signal(syscall.SIGSTOP)
	err := broker.WaitForTopic(t.Context(), "orders", Timeout(200*time.Millisecond))
	expect(t, strings.Contains(fmt.Sprint(err), "has not answered in 210ms"), "the wait ends")
	expect(t, strings.Contains(fmt.Sprint(broker.Close()), "are not checked"), "Close fails")
	expect(t, broker.process.mistake.Swap(nil) != nil, "the test would fail")
}

func TestTheEndOfATestKillsAFrozenProcessWithAWarning(t *testing.T) {
	broker := Start(t, WithDataDir(t.TempDir()))
	defer func(usual time.Duration) { stopLimit = usual }(stopLimit)
	stopLimit = 100 * time.Millisecond
	t.Run("frozen", func(t *testing.T) {
		broker.ReportTo(t)
		_ = broker.process.channel.owner.Signal(syscall.SIGSTOP)
		_, _ = syscall.Wait4(pidOf(broker), nil, syscall.WUNTRACED, nil)
	})
	expect(t, broker.process.hasEnded(), "the process has ended")
	expect(t, strings.Contains(fmt.Sprint(broker.process.warnings), "was killed"), "a warning says so")
}

type fatalLog struct {
	testing.TB
	text string
}

func (l *fatalLog) Fatal(parts ...any) { l.text = fmt.Sprint(parts...) }

func TestATestFailsIfItsBrokerHasDied(t *testing.T) {
	broker := Start(t, WithDataDir(t.TempDir()))
	_ = broker.process.channel.owner.Signal(syscall.SIGTERM)
	<-broker.process.ended
	later := &fatalLog{TB: t}
	broker.ReportTo(later)
	expect(t, strings.Contains(later.text, "has died before this test"), "ReportTo fails the test")
}
