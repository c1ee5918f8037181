package ottla

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"regexp"
	"time"
)

var requestsLine = regexp.MustCompile(`^Ottla takes requests on port (\d+) with the token (\w+)`)

// sharedProcess is "ottla start --on-request". A connection to it is the input and the output of one broker. It has no
// goroutine, which a detector of leaks would report, and ends after its standard input and its last broker.
type sharedProcess struct {
	command *exec.Cmd
	input   io.WriteCloser
	address string
	token   string
}

// kept has the process for the next start.
var kept = struct {
	// turn is a lock for which a caller can stop waiting.
	turn       chan struct{}
	process    *sharedProcess
	executable os.FileInfo
}{turn: make(chan struct{}, 1)}

// requestBroker returns nil if no shared process takes the request. The command is that of a process of its own.
func requestBroker(ctx context.Context, own *exec.Cmd) *channel {
	executable, fileErr := os.Stat(own.Path)
	folder, folderErr := os.Getwd()
	request, jsonErr := json.Marshal(object{"flags": own.Args[2:], "variables": own.Env, "folder": folder})
	if errors.Join(fileErr, folderErr, jsonErr, ctx.Err()) != nil {
		return nil
	}
	select {
	case kept.turn <- struct{}{}:
		defer func() { <-kept.turn }()
	case <-ctx.Done():
		return nil
	}
	if !os.SameFile(executable, kept.executable) || !executable.ModTime().Equal(kept.executable.ModTime()) {
		releaseKept()
		kept.executable = executable
	}
	if kept.process != nil {
		if opened := kept.process.open(ctx, request); opened != nil {
			return opened
		}
		// Also if the context has ended, because the next start would wait for the same process.
		releaseKept()
	}
	if ctx.Err() == nil {
		kept.process = startShared(ctx, own)
	}
	if kept.process == nil {
		return nil
	}
	return kept.process.open(ctx, request)
}

// releaseKept lets the process end after its last broker.
func releaseKept() {
	if s := kept.process; s != nil {
		_ = s.input.Close()
		go func() { _ = s.command.Wait() }()
	}
	kept.process = nil
}

func startShared(ctx context.Context, own *exec.Cmd) *sharedProcess {
	command := exec.Command(own.Path, "start", "--on-request")
	command.Env = own.Env
	input, output, err := startWithPipes(command)
	if err != nil {
		return nil
	}
	defer output.Close()
	ctx, cancel := context.WithTimeout(ctx, stopLimit)
	defer cancel()
	defer context.AfterFunc(ctx, func() { _ = output.Close() })()
	lines := bufio.NewScanner(output)
	for lines.Scan() {
		if found := requestsLine.FindStringSubmatch(lines.Text()); found != nil {
			return &sharedProcess{command, input, "127.0.0.1:" + found[1], found[2]}
		}
	}
	defer context.AfterFunc(ctx, func() { _ = command.Process.Kill() })()
	_ = command.Wait()
	return nil
}

// open returns nil if the process has ended, hangs or refuses the request.
func (s *sharedProcess) open(ctx context.Context, request []byte) *channel {
	// This fails if the process has ended; another program can then have its port.
	if _, err := s.input.Write([]byte{'\n'}); err != nil {
		return nil
	}
	connection, err := (&net.Dialer{Timeout: stopLimit}).DialContext(ctx, "tcp", s.address)
	if err != nil {
		return nil
	}
	keep := context.AfterFunc(ctx, func() { _ = connection.Close() })
	_ = connection.SetDeadline(time.Now().Add(stopLimit))
	// The read fails too if this fails.
	_, _ = fmt.Fprintf(connection, "%s%s\n", s.token, request)
	output := bufio.NewReader(connection)
	line, err := output.ReadString('\n')
	if errors.Is(err, os.ErrDeadlineExceeded) {
		_ = s.command.Process.Kill()
	}
	if !keep() || line != "accepted\n" {
		_ = connection.Close()
		return nil
	}
	_ = connection.SetDeadline(time.Time{})
	return &channel{output, connection.(*net.TCPConn).CloseWrite, connection.Close, s.command.Process}
}
