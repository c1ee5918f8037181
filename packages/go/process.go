package ottla

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

const keptLines = 200

// A process that does not react in this time is killed.
var stopLimit = 30 * time.Second

var (
	// A shared process gives up a stop that takes too long, and goes on with its other brokers.
	notStoppedLine = regexp.MustCompile(`(?m)^ottla: (the broker has not stopped .*)`)
	// Variables of the application under test, which the broker would read as its own settings.
	brokerVariable = regexp.MustCompile(`^(KAFKA_|OTTLA_|SCHEMA_REGISTRY_|CLUSTER_ID=|NODE_OPTIONS=)`)
)

// channel leads to a broker: the pipes of a process of its own, or a connection to a shared process.
type channel struct {
	output     io.Reader
	closeInput func() error
	// release is called after the end of the output.
	release func() error
	owner   *os.Process
}

// process is "ottla start" with a control API. It ends with its input, so also when the tests are killed.
type process struct {
	// channel is nil for a broker that another process has started.
	channel *channel
	// origin names the executable, or the address of a broker that another process has started.
	origin string
	// controlURL and secureFolder are set before ready is closed.
	controlURL   string
	secureFolder string
	token        string
	ready        chan struct{}
	ended        chan struct{}
	// keys is the folder of --secure, if this process has one of its own.
	keys     string
	security *Security
	report   func(warning string)
	// mistake is kept for the end of the test, because a deferred Close drops its error.
	mistake atomic.Pointer[Error]
	// reporters is the number of running tests that will report the mistake.
	reporters atomic.Int32
	isStopped atomic.Bool

	mutex    sync.Mutex
	lines    []string
	warnings []string
}

func startProcess(ctx context.Context, executable string, flags []string) (*process, error) {
	fixed := []string{"start", "--control=127.0.0.1:0", "--stop-with-stdin", "--log-format=text", "--started-by=go", "--ready-event"}
	command := exec.Command(executable, append(fixed, flags...)...)
	command.Env = slices.DeleteFunc(os.Environ(), func(variable string) bool {
		return brokerVariable.MatchString(variable) && !strings.HasPrefix(variable, "OTTLA_CACHE_DIR=")
	})
	if shared := requestBroker(ctx, command); shared != nil {
		// A broker that ends before it is ready needs a process of its own, which also reports a failure.
		if p, err := follow(ctx, shared); err != nil || p.isReady() {
			return p, err
		}
	}
	if err := ctx.Err(); err != nil {
		return nil, fmt.Errorf("ottla did not start: %w", err)
	}
	input, output, err := startWithPipes(command)
	if err != nil {
		return nil, fmt.Errorf("ottla: %w", err)
	}
	p, err := follow(ctx, &channel{output, input.Close, command.Wait, command.Process})
	if err == nil && !p.isReady() {
		return nil, fmt.Errorf("ottla did not start (%v):\n%s", command.ProcessState, p.output())
	}
	return p, err
}

func startWithPipes(command *exec.Cmd) (input io.WriteCloser, output io.ReadCloser, err error) {
	if input, err = command.StdinPipe(); err != nil {
		return nil, nil, err
	}
	if output, err = command.StdoutPipe(); err != nil {
		return nil, nil, err
	}
	command.Stderr = command.Stdout
	return input, output, command.Start()
}

// follow returns when the broker is ready or has ended.
func follow(ctx context.Context, channel *channel) (*process, error) {
	p := &process{channel: channel, ready: make(chan struct{}), ended: make(chan struct{})}
	go p.read(channel.output)
	select {
	case <-p.ready:
	case <-p.ended:
	case <-ctx.Done():
		_ = p.stop()
		return nil, fmt.Errorf("ottla did not start: %w\n%s", ctx.Err(), p.output())
	}
	return p, nil
}

// read follows the output until the process has ended.
func (p *process) read(output io.Reader) {
	defer close(p.ended)
	isReady := false
	for reader := bufio.NewReader(output); ; {
		line, err := reader.ReadString('\n')
		p.mutex.Lock()
		p.lines = append(p.lines[max(0, len(p.lines)-keptLines):], line)
		p.mutex.Unlock()
		if err != nil {
			break
		}
		if isReady {
			continue
		}
		var ready struct{ Event, ControlURL, SecureFolder string }
		if isReady = json.Unmarshal([]byte(line), &ready) == nil && ready.Event == "ready"; isReady {
			p.controlURL, p.secureFolder = ready.ControlURL, ready.SecureFolder
			close(p.ready)
		}
	}
	// The output has the reason for a failure.
	_ = p.channel.release()
}

func (p *process) output() string {
	p.mutex.Lock()
	defer p.mutex.Unlock()
	return strings.Join(p.lines, "")
}

func (p *process) warn(warnings []string) {
	p.mutex.Lock()
	p.warnings = append(p.warnings, warnings...)
	p.mutex.Unlock()
	for _, warning := range warnings {
		p.report(warning)
	}
}

func (p *process) isReady() bool  { return isClosed(p.ready) }
func (p *process) hasEnded() bool { return isClosed(p.ended) }

func isClosed(signal chan struct{}) bool {
	select {
	case <-signal:
		return true
	default:
		return false
	}
}

// kill is for a process that has not reacted within stopLimit.
func (p *process) kill() {
	if p.channel == nil {
		return
	}
	_ = p.channel.owner.Kill()
	<-p.ended
	// A failed start has its own error.
	if p.report != nil {
		p.warn([]string{fmt.Sprintf("the process has not reacted for %v, and was killed with all its brokers", stopLimit)})
	}
}

// stop waits until the process has ended. Closing and killing fail only if it already has.
func (p *process) stop() error {
	p.isStopped.Store(true)
	if p.channel == nil {
		return nil
	}
	_ = p.channel.closeInput()
	select {
	case <-p.ended:
	case <-time.After(stopLimit):
		p.kill()
	}
	_ = os.RemoveAll(p.keys)
	if found := notStoppedLine.FindStringSubmatch(p.output()); found != nil {
		return &Error{Code: "failed", Message: found[1]}
	}
	return nil
}
